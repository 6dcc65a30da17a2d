package io.matriarch.app.lab;

import io.matriarch.simulator.installation.ChildProcess;
import io.matriarch.simulator.installation.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** One pgbench client that inserts a row every few milliseconds, until it is stopped or an insert fails. */
final class Pgbench {

    /** @param longestGap between two commits */
    record Result(boolean failed, int commits, Duration longestGap, Instant gapEnd, String output) {}

    private final AdoptionLab lab;
    private final String name;
    private final int clients;
    private final ChildProcess process;

    /** @param reconnects whether each transaction has a connection of its own */
    Pgbench(AdoptionLab lab, String name, String host, int port, boolean reconnects) {
        this(lab, name, host, port, reconnects, 1);
    }

    /** Several clients share the same rate. */
    Pgbench(AdoptionLab lab, String name, String host, int port, boolean reconnects, int clients) {
        this.clients = clients;
        this.lab = lab;
        this.name = name;
        var script = lab.files().root().resolve(name + ".sql");
        lab.files()
                .write(
                        script,
                        "insert into writes (client) values ('%s');\n\\sleep %d ms\n"
                                .formatted(name, reconnects ? 100 : 10 * clients));
        var command = new ArrayList<>(List.of(
                "env",
                "PGPASSWORD=app-secret",
                AdoptionLab.BIN + "/pgbench",
                "-n",
                "--client=" + clients,
                "-T",
                "900",
                "-f",
                script.toString(),
                "-h",
                host,
                "-p",
                Integer.toString(port),
                "-U",
                "app",
                "-l",
                "--log-prefix=" + transactions()));
        if (reconnects) {
            command.add("-C");
        }
        command.add("postgres");
        process = lab.start(name, command);
    }

    int clients() {
        return clients;
    }

    String name() {
        return name;
    }

    private Path transactions() {
        return lab.files().root().resolve(name + ".transactions");
    }

    /** SIGALRM tells pgbench that its time is up. */
    Result stop() throws InterruptedException {
        var ranToTheEnd = process.isAlive();
        if (ranToTheEnd) {
            process.processTree().forEach(own -> Programs.output(List.of("kill", "-ALRM", Long.toString(own.pid()))));
            lab.await("the end of pgbench", () -> !process.isAlive());
        }
        var ends = lab.files().contents().stream()
                .filter(file -> file.toString().startsWith(transactions() + "."))
                .flatMap(file -> AdoptionLab.read(file).lines())
                .map(line -> line.split(" ", -1))
                .map(fields -> Instant.ofEpochSecond(Long.parseLong(fields[4]), Long.parseLong(fields[5]) * 1_000))
                .toList();
        int after = IntStream.range(1, ends.size())
                .boxed()
                .max(Comparator.comparing(i -> Duration.between(ends.get(i - 1), ends.get(i))))
                .orElseThrow();
        var output = AdoptionLab.read(lab.files().log(name));
        return new Result(
                !ranToTheEnd || output.contains("error"),
                ends.size(),
                Duration.between(ends.get(after - 1), ends.get(after)),
                ends.get(after),
                output);
    }
}
