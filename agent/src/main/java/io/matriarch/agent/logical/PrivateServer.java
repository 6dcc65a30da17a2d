package io.matriarch.agent.logical;

import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * PostgreSQL on the data of a member that a major upgrade keeps stopped. The data directory has another name meanwhile, so the agent
 * does not take this server for its own. Every method can be repeated after a crash.
 */
public record PrivateServer(LinkHost host) {

    /** It only names the socket of a server that listens on no address. */
    static final int PORT = 5432;

    private static final int STOP_SECONDS = 60;
    private static final Duration START = Duration.ofHours(1);

    Path data() {
        var data = host.home().data();
        return data.resolveSibling(data.getFileName() + DataReplacement.UPGRADE_INFIX + "private");
    }

    private Path work() {
        return host.home().sockets().resolve("private");
    }

    Path socket(int port) {
        return ServerFiles.socket(work(), port);
    }

    boolean runs() {
        return Files.exists(data()) && processes().postmaster().isPresent();
    }

    private ServerProcesses processes() {
        return new ServerProcesses(data(), host.waiting());
    }

    /** Takes the data directory of that version, unless it has it already. */
    void take(int version) throws IOException {
        var own = Files.exists(data()) ? data() : host.home().data();
        if (!DataLayout.majorVersion(own).equals(Optional.of(version))) {
            throw new IOException("%s is no data directory of PostgreSQL %d".formatted(own, version));
        }
        if (!own.equals(data())) {
            if (!new ServerProcesses(own, host.waiting()).all().isEmpty()) {
                throw new IOException("processes are still running in " + own);
            }
            host.files().rename(own, data());
        }
    }

    /**
     * It logs where the member's server does.
     *
     * @param settings each {@code name=value}; they override all files
     */
    void start(int port, String accessRules, List<String> settings) throws IOException {
        processes().killAll(Duration.ofSeconds(10));
        Files.deleteIfExists(data().resolve("postmaster.pid"));
        var sockets = host.files().socketDirectory(work(), port);
        Files.deleteIfExists(sockets.resolve(".s.PGSQL.%d.lock".formatted(port)));
        var rules = sockets.resolve("pg_hba.conf");
        host.files().write(rules, "local all all trust\n" + accessRules);
        var options = Stream.concat(
                        Stream.of(
                                "port=" + port,
                                "data_directory=" + data(),
                                "unix_socket_directories=" + sockets,
                                "unix_socket_permissions=0700",
                                "hba_file=" + rules,
                                "ident_file=/dev/null",
                                "synchronous_standby_names=",
                                "logging_collector=off",
                                "log_destination=stderr"),
                        settings.stream())
                .map(setting -> "-c " + LinkHost.shellWord(setting))
                .collect(Collectors.joining(" "));
        var log = host.home().logs().resolve("postgresql.log");
        control("start", "--no-wait", "--log=" + log, "--options=" + options);
        var appears = host.waiting().deadline(Duration.ofSeconds(10));
        host.until(
                host.waiting().deadline(START),
                Duration.ofMillis(10),
                () -> isReady() || (appears.hasPassed() && !runs()));
        if (!isReady()) {
            throw new IOException("PostgreSQL does not start in private; see " + log);
        }
    }

    boolean isReady() {
        try {
            return Files.readString(data().resolve("postmaster.pid")).strip().endsWith("ready") && runs();
        } catch (IOException notYet) {
            return false;
        }
    }

    void control(String... words) throws IOException {
        var programs =
                Programs.require(host.home(), DataLayout.majorVersion(data()).orElse(0));
        var command =
                Stream.concat(Stream.of(programs.of("pg_ctl").toString(), "--pgdata=" + data()), Stream.of(words));
        var ran = new ProgramRunner(host.account(), host.home().directory())
                .run(command.toList(), Duration.ofSeconds(STOP_SECONDS));
        if (!(ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded())) {
            throw new IOException("pg_ctl %s has failed: %s".formatted(words[0], UpgradeErrors.brief(ran.toString())));
        }
    }

    /**
     * Stops it, and gives the data directory its name back. One that is killed recovers at its next start.
     *
     * @param keepsData whether a clean shutdown is worth waiting for
     */
    public void end(boolean keepsData) throws IOException {
        if (Files.notExists(data())) {
            return;
        }
        processes().postmaster().ifPresent((keepsData ? Signal.INT : Signal.QUIT)::send);
        host.until(host.waiting().deadline(Duration.ofSeconds(STOP_SECONDS)), Duration.ofMillis(5), () -> !runs());
        if (Thread.currentThread().isInterrupted() || !processes().killAll(Duration.ofSeconds(10))) {
            throw new IOException("processes are still running in " + data());
        }
        Files.deleteIfExists(data().resolve("postmaster.pid"));
        host.files().rename(data(), host.home().data());
    }
}
