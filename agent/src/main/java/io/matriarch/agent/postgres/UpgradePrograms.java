package io.matriarch.agent.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs PostgreSQL's programs for one major upgrade. A program that fails is an {@link IOException} with the end of its output. */
final class UpgradePrograms {

    /** Of servers that accept no TCP connections: it only names their socket. */
    static final int PORT = 50432;

    /** The time grows with the number of objects in the schema. */
    private static final Duration LONGEST = Duration.ofHours(24);

    private static final int QUOTED_CHARACTERS = 1_500;
    private static final int FIRST_WITH_CHECKSUMS_BY_DEFAULT = 18;
    private static final int FIRST_WITH_LOGIN_TRIGGERS = 17;

    /**
     * For every server that is started during an upgrade. pg_upgrade turns off autovacuum, but not the workers of extensions, and those of
     * subscriptions only from PostgreSQL 17 on. The libraries stay loaded, because the schema may need them.
     */
    static final String NO_BACKGROUND_WORKERS = "max_worker_processes=0";

    /** What restoring the schema needs, and what pg_control tells the standbys. */
    static final List<String> CARRIED_SETTINGS = List.of(
            "shared_preload_libraries",
            "max_connections",
            "max_worker_processes",
            "max_wal_senders",
            "max_replication_slots",
            "max_prepared_transactions",
            "max_locks_per_transaction",
            "wal_level",
            "wal_log_hints",
            "track_commit_timestamp");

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
    private final Commands commands;

    UpgradePrograms(UpgradeDirectories directories, Programs old, Programs fresh, Path sockets, OsAccount account) {
        this.directories = directories;
        this.old = old;
        this.fresh = fresh;
        this.sockets = sockets;
        this.commands = new Commands(account, directories.work());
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
        var lines = CARRIED_SETTINGS.stream()
                .map(name -> name + " = " + Quoting.setting(settings.getOrDefault(name, "")))
                .toList();
        Files.write(target.resolve("postgresql.conf"), lines, StandardOpenOption.APPEND);
    }

    /** Against the running server, which listens on {@code port}. */
    void check(int port) throws IOException {
        pgUpgrade(
                directories.data(),
                List.of("--check", "--old-port=" + port, "--new-port=" + (port == PORT ? PORT + 1 : PORT)));
    }

    /** Nothing is synced. */
    void upgrade() throws IOException {
        Files.writeString(directories.work().resolve("pg_hba.conf"), "local all all trust\n");
        Files.writeString(directories.work().resolve("pg_ident.conf"), "");
        pgUpgrade(
                directories.old(),
                List.of(
                        "--no-sync",
                        "--jobs=" + Runtime.getRuntime().availableProcessors(),
                        "--old-port=" + PORT,
                        "--new-port=" + PORT,
                        "--old-options=" + OLD_SERVER_OPTIONS));
        // Standbys take their least max_worker_processes from pg_control, which now says 0. Single-user mode corrects
        // it and starts no worker.
        run(
                "postgres",
                List.of(
                        "--single",
                        "-F",
                        "--shared_preload_libraries=",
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
            output(words, Map.of("PGOPTIONS", AgentSession.OPTIONS + noTriggers));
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
            for (var file : tree.filter(Files::isRegularFile).sorted().toList()) {
                var name = file.getFileName().toString();
                if (name.endsWith(".txt") || name.endsWith(".log")) {
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> name.endsWith(".txt") || line.matches(".*(FATAL|ERROR): .*"))
                            .forEach(lines::add);
                }
            }
        }
        return lines.isEmpty() ? "" : " (" + brief(String.join("; ", lines)) + ")";
    }

    /** One call for each file system takes less time than one for each file. */
    void sync(Path data) throws IOException {
        var words = new ArrayList<>(List.of("sync", "--file-system", data.toString(), data.resolve("pg_wal") + "/"));
        Tablespaces.links(data).keySet().forEach(link -> words.add(link + "/"));
        output(words);
    }

    /** Of a data directory of either version. */
    ControlFile control(Path data) throws IOException {
        var direct = ControlBytes.read(data.resolve("global/pg_control"));
        if (direct.isPresent()) {
            return direct.get();
        }
        var programs = UpgradeDirectories.version(data).equals(Optional.of(old.major())) ? old : fresh;
        try {
            return ControlFile.parse(
                    output(List.of(programs.of("pg_controldata").toString(), data.toString())));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    /** Of a data directory of the old version. */
    UpgradeControlData controlData(Path data) throws IOException {
        return new UpgradeControlData(output(List.of(old.of("pg_controldata").toString(), data.toString())));
    }

    /** A program of the new version. */
    void run(String program, List<String> arguments) throws IOException {
        output(Stream.concat(Stream.of(fresh.of(program).toString()), arguments.stream())
                .toList());
    }

    String output(List<String> words) throws IOException {
        return output(words, Map.of());
    }

    private String output(List<String> words, Map<String, String> environment) throws IOException {
        var program = Path.of(words.getFirst()).getFileName();
        return switch (commands.run(words, environment, LONGEST, _ -> {})) {
            case Commands.Ran.Exited exited when exited.succeeded() -> exited.output();
            case Commands.Ran.Exited exited ->
                throw new IOException("%s exited with code %s: %s"
                        .formatted(
                                program,
                                exited.code(),
                                brief(exited.errors().isEmpty() ? failures(exited.output()) : exited.errors())));
            case Commands.Ran.TimedOut _ -> throw new IOException(program + " was interrupted or timed out");
            case Commands.Ran.NotStarted(var why) -> throw new IOException(why);
        };
    }

    /** pg_upgrade writes its errors to standard output, after the checks that have passed. */
    private static String failures(String output) {
        return output.lines()
                .filter(line -> !line.matches(".*\\sok|-+|Performing .*"))
                .collect(Collectors.joining(" "));
    }

    static String brief(String text) {
        var line = text.replaceAll("\\s+", " ").strip();
        return line.length() <= QUOTED_CHARACTERS ? line : "..." + line.substring(line.length() - QUOTED_CHARACTERS);
    }
}
