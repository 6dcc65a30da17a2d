package io.matriarch.agent.upgrade;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs PostgreSQL's programs for one major upgrade. A program that fails is an {@link IOException} with the end of its output. */
final class UpgradePrograms {

    /** The port of servers that accept no TCP connections; it only names their socket. */
    static final int PORT = 50432;

    /** The limit without any progress. A program shows none while its server runs one statement. */
    private static final Duration LONGEST = Duration.ofHours(24);

    private static final int REPORTED_LINES = 40;
    private static final int FIRST_WITH_CHECKSUMS_BY_DEFAULT = 18;
    private static final int FIRST_WITH_LOGIN_TRIGGERS = 17;

    /**
     * For every server that is started during an upgrade. pg_upgrade turns off autovacuum, but not the workers of extensions, and those of
     * subscriptions only from PostgreSQL 17 on. The libraries stay loaded, because the schema may need them.
     */
    static final String NO_BACKGROUND_WORKERS = "max_worker_processes=0";

    /** The statement of a program that is killed ends too, and releases its locks. */
    private static final String SESSION_OPTIONS = AgentSession.OPTIONS + " -c client_connection_check_interval=1s";

    /**
     * The old server runs from a renamed directory and without standbys, so no setting may name a path in the data directory. Its
     * socket is in a private directory, and the two relative paths are in {@link UpgradeDirectories#work}.
     */
    private static final String OLD_SERVER_OPTIONS = "-c archive_command= -c synchronous_standby_names= -c ssl=off"
            + " -c logging_collector=off -c hba_file=pg_hba.conf -c ident_file=pg_ident.conf -c "
            + NO_BACKGROUND_WORKERS;

    private final UpgradeDirectories directories;
    private final Programs old;
    private final Programs fresh;
    private final Path sockets;
    private final ProgramRunner commands;

    UpgradePrograms(UpgradeDirectories directories, Programs old, Programs fresh, Path sockets, OsAccount account) {
        this.directories = directories;
        this.old = old;
        this.fresh = fresh;
        this.sockets = sockets;
        this.commands = new ProgramRunner(account, directories.work()).withShortOutput();
    }

    Programs fresh() {
        return fresh;
    }

    Path sockets() {
        return sockets;
    }

    /** An empty data directory of the new version that matches the running server, whose {@code settings} these are. */
    void initdb(Path target, Optional<Path> wal, Map<String, String> settings) throws IOException {
        var words = new ArrayList<>(List.of(
                "--pgdata=" + target,
                "--username=" + Configuration.SUPERUSER,
                // The socket is in a private directory, and the agent replaces pg_hba.conf before the first real start.
                "--auth-local=trust",
                "--auth-host=reject",
                "--encoding=" + settings.get("encoding"),
                "--lc-collate=" + settings.get("collate"),
                "--lc-ctype=" + settings.get("ctype"),
                "--wal-segsize=" + settings.get("wal_segment_mb"),
                "--no-sync"));
        wal.ifPresent(directory -> words.add("--waldir=" + directory));
        if ("on".equals(settings.get("data_checksums"))) {
            words.add("--data-checksums");
        } else if (fresh.major() >= FIRST_WITH_CHECKSUMS_BY_DEFAULT) {
            words.add("--no-data-checksums");
        }
        run("initdb", words);
    }

    /** The new version's parameters, with the defaults of those that are strings. */
    Map<String, String> newParameters() throws IOException {
        return output(List.of(fresh.of("postgres").toString(), "--describe-config"))
                .lines()
                .map(line -> line.split("\t", -1))
                .filter(fields -> fields.length > 4)
                .collect(Collectors.toMap(fields -> fields[0], fields -> fields[4]));
    }

    /** Reads a parameter from the configuration files of the old server, which need not run. */
    String oldParameter(String name) throws IOException {
        return output(
                List.of(old.of("postgres").toString(), "-D", directories.data().toString(), "-C", name));
    }

    /** Runs {@code pg_upgrade --check} against the running server, which listens on {@code port}. */
    void check(int port) throws IOException {
        pgUpgrade(
                directories.data(),
                List.of("--check", "--old-port=" + port, "--new-port=" + (port == PORT ? PORT + 1 : PORT)));
    }

    /** Starts the old server as pg_upgrade does, in binary upgrade mode and on a private socket. */
    void startOld() throws IOException {
        Files.writeString(directories.work().resolve("pg_hba.conf"), "local all all trust\n");
        Files.writeString(directories.work().resolve("pg_ident.conf"), "");
        var log = directories.work().resolve("old-server.log");
        try {
            controlOld(
                    "start",
                    "--log=" + log,
                    "--options=-b -p %d -k %s -c listen_addresses= -c shared_buffers=32MB -c huge_pages=off -c max_slot_wal_keep_size=-1 %s"
                            .formatted(PORT, quotedSockets(), OLD_SERVER_OPTIONS));
        } catch (IOException failed) {
            throw Files.exists(log)
                    ? new IOException(
                            "the old server does not start: " + String.join("; ", UpgradeErrors.inFile(log)), failed)
                    : failed;
        }
    }

    /** The releases of August 2025 brought this option, and stopped a line break in an object's name from ending a comment of the dump. */
    boolean dumpsSafely() throws IOException {
        return output(List.of(fresh().of("pg_dump").toString(), "--help")).contains("--restrict-key");
    }

    void stopOld() throws IOException {
        controlOld("stop", "--mode=fast");
    }

    private void controlOld(String... words) throws IOException {
        output(Stream.concat(
                        Stream.of(old.of("pg_ctl").toString(), "--wait", "--pgdata=" + directories.old()),
                        Stream.of(words))
                .toList());
    }

    /** After {@link #startOld} and {@link #stopOld}. Nothing is synced. */
    void upgrade(boolean skipsStatistics, int jobs, UpgradeLockTable locks) throws IOException {
        var options = new ArrayList<>(List.of(
                "--no-sync",
                "--jobs=" + jobs,
                "--new-options=-c max_locks_per_transaction=" + locks.locksForRestore(fresh.major()),
                "--old-port=" + PORT,
                "--new-port=" + PORT,
                "--old-options=" + OLD_SERVER_OPTIONS));
        if (skipsStatistics) {
            options.add("--no-statistics");
        }
        pgUpgrade(directories.old(), options);
    }

    /** Starts the upgraded data on a private socket, before they are put in place. */
    void startFresh() throws IOException {
        var options = "--options=-p %d -k %s -c listen_addresses= -c autovacuum=off -c fsync=off -c %s"
                .formatted(PORT, quotedSockets(), NO_BACKGROUND_WORKERS);
        run(
                "pg_ctl",
                List.of(
                        "--wait",
                        "--pgdata=" + directories.fresh(),
                        "--log=" + directories.work().resolve("new-server.log"),
                        options,
                        "start"));
    }

    void stopFresh() throws IOException {
        run("pg_ctl", List.of("--wait", "--pgdata=" + directories.fresh(), "--mode=fast", "stop"));
    }

    private String quotedSockets() {
        return "'" + sockets.toString().replace("'", "'\\''") + "'";
    }

    /**
     * Standbys take their least max_worker_processes and max_locks_per_transaction from pg_control. Single-user mode puts the configured
     * values back there, and starts no worker.
     */
    void restoreLimits() throws IOException {
        run(
                "postgres",
                List.of(
                        "--single",
                        "-F",
                        "--shared_preload_libraries=",
                        "--session_preload_libraries=",
                        "-D",
                        directories.fresh().toString(),
                        "template1"));
    }

    private void pgUpgrade(Path from, List<String> more) throws IOException {
        var words = new ArrayList<>(List.of(
                fresh.of("pg_upgrade").toString(),
                "--link",
                "--new-options=-c " + NO_BACKGROUND_WORKERS,
                "--old-bindir=" + old.directory(),
                "--new-bindir=" + fresh.directory(),
                "--old-datadir=" + from,
                "--new-datadir=" + directories.fresh(),
                "--username=" + Configuration.SUPERUSER,
                "--socketdir=" + sockets));
        words.addAll(more);
        // As an option of the session it overrides ALTER DATABASE and ALTER ROLE.
        var noTriggers = old.major() >= FIRST_WITH_LOGIN_TRIGGERS ? " -c event_triggers=off" : "";
        try {
            // pg_upgrade updates catalogs without WHERE, which the library safeupdate would reject.
            output(
                    words,
                    Map.of(
                            "PGOPTIONS",
                            AgentSession.OPTIONS + noTriggers + " -c safeupdate.enabled=off -c "
                                    + SuperuserSession.NO_STATISTICS));
        } catch (IOException failed) {
            throw new IOException(failed.getMessage() + reports(), failed);
        }
    }

    /** pg_upgrade names the objects in the way, and the errors of its servers, in files that are about to be deleted. */
    private String reports() throws IOException {
        var output = directories.fresh().resolve("pg_upgrade_output.d");
        if (!Files.isDirectory(output)) {
            return "";
        }
        var lines = new ArrayList<String>();
        try (var tree = Files.walk(output)) {
            var reports = tree.filter(file ->
                            file.toString().endsWith(".txt") || file.toString().endsWith(".log"))
                    .iterator();
            while (reports.hasNext() && lines.size() < REPORTED_LINES) {
                lines.addAll(UpgradeErrors.inFile(reports.next()));
            }
        }
        return lines.isEmpty() ? "" : " (" + UpgradeErrors.brief(String.join("; ", lines)) + ")";
    }

    /** One call for each file system takes less time than one for each file. */
    void sync(Path data) throws IOException {
        var words = new ArrayList<>(List.of("sync", "--file-system", data.toString(), data.resolve("pg_wal") + "/"));
        Tablespaces.links(data).keySet().forEach(link -> words.add(link + "/"));
        output(words);
    }

    /** Reads pg_control of a data directory of either version. */
    ControlFile control(Path data) throws IOException {
        var direct = ControlBytes.read(data.resolve("global/pg_control"));
        if (direct.isPresent()) {
            return direct.get();
        }
        var programs = DataLayout.majorVersion(data).equals(Optional.of(old.major())) ? old : fresh;
        try {
            return ControlFile.parse(
                    output(List.of(programs.of("pg_controldata").toString(), data.toString())));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    /** Runs pg_controldata on a data directory of the old version. */
    UpgradeControlData controlData(Path data) throws IOException {
        return new UpgradeControlData(output(List.of(old.of("pg_controldata").toString(), data.toString())));
    }

    /** Runs a program of the new version. */
    void run(String program, List<String> arguments) throws IOException {
        output(Stream.concat(Stream.of(fresh.of(program).toString()), arguments.stream())
                .toList());
    }

    String output(List<String> words) throws IOException {
        return output(words, Map.of("PGOPTIONS", SESSION_OPTIONS));
    }

    private String output(List<String> words, Map<String, String> environment) throws IOException {
        var program = Path.of(words.getFirst()).getFileName();
        return switch (commands.runWhileActive(words, environment, LONGEST, _ -> {})) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> exited.output();
            case ProgramRunner.Result.Exited exited ->
                throw new IOException("%s exited with code %s: %s"
                        .formatted(
                                program,
                                exited.code(),
                                UpgradeErrors.ofProgram(
                                        exited.errors().isEmpty() ? failures(exited.output()) : exited.errors())));
            case ProgramRunner.Result.TimedOut _ -> throw new IOException(program + " was interrupted or timed out");
            case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
        };
    }

    /** pg_upgrade writes its errors to standard output, after the checks that have passed. */
    private static String failures(String output) {
        return output.lines()
                .filter(line -> !line.matches(".*\\sok|-+|Performing .*"))
                .collect(Collectors.joining("\n"));
    }
}
