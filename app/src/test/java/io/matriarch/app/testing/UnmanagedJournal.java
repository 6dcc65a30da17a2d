package io.matriarch.app.testing;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A primary with a synchronous standby, which the test promotes. */
public final class UnmanagedJournal implements JournalServers {

    private static final String LOGIN = "journal";

    private final LabMachine primary;
    private final LabMachine standby;
    private final Path directory;
    private final Path programs;

    private UnmanagedJournal(LabNetwork net, Path directory) throws IOException {
        this.primary = LabMachine.add(net, "j1", 31);
        this.standby = LabMachine.add(net, "j2", 32);
        this.directory = Files.createDirectories(directory);
        try (var versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
    }

    /** @param directory has to be reachable for the OS user {@code postgres} */
    public static UnmanagedJournal start(LabNetwork net, Path directory, String... databases) throws IOException {
        var journal = new UnmanagedJournal(net, directory);
        journal.build(databases);
        return journal;
    }

    private void build(String... databases) throws IOException {
        var password = Files.writeString(directory.resolve("password"), LOGIN);
        Programs.output(List.of("chown", "-R", "postgres", directory.toString()));
        run(primary, "initdb", "-D", data(primary), "-U", LOGIN, "--pwfile=" + password, "--locale=C", "--no-sync");
        append("pg_hba.conf", "host all all samenet scram-sha-256\nhost replication all samenet trust\n");
        append("postgresql.conf", "listen_addresses = '*'\nunix_socket_directories = ''\nshared_buffers = 32MB\n");
        startServer(primary);
        for (var database : databases) {
            run(primary, "createdb", "-h", "127.0.0.1", "-U", LOGIN, database);
        }
        run(standby, "pg_basebackup", "-h", primary.address(), "-U", LOGIN, "-D", data(standby), "-R", "-N", "-cfast");
        startServer(standby);
        append("postgresql.conf", "synchronous_standby_names = '*'\n");
        run(primary, "pg_ctl", "reload", "-D", data(primary));
    }

    private void append(String file, String text) throws IOException {
        Files.writeString(Path.of(data(primary), file), text, StandardOpenOption.APPEND);
    }

    private void startServer(LabMachine machine) {
        run(machine, "pg_ctl", "start", "-D", data(machine), "-l", data(machine) + ".log");
    }

    private String data(LabMachine machine) {
        return directory.resolve(machine.name()).toString();
    }

    private void run(LabMachine machine, String program, String... arguments) {
        var asPostgres = Stream.of(
                "setpriv",
                "--reuid=postgres",
                "--regid=postgres",
                "--init-groups",
                "env",
                "--chdir=/",
                programs.resolve(program).toString());
        Programs.output(
                machine.command(Stream.concat(asPostgres, Stream.of(arguments)).toList()));
    }

    @Override
    public String url(String database) {
        return "jdbc:postgresql://%s,%s/%s?targetServerType=primary"
                .formatted(primary.address(), standby.address(), database);
    }

    @Override
    public String login() {
        return LOGIN;
    }

    @Override
    public void losePrimary() {
        primary.cut(true);
        primary.signal("KILL");
        run(standby, "pg_ctl", "promote", "-D", data(standby));
    }
}
