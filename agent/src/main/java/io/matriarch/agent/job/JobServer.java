package io.matriarch.agent.job;

import io.matriarch.agent.disk.DiskOverrides;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** PostgreSQL on the restored copy of a job. It archives nothing, runs no subscription or background worker, and shares no file with the member's server. */
final class JobServer {

    private static final Duration START = Duration.ofMinutes(30);

    private static final String NO_TRIGGERS = " -c session_replication_role=replica";

    private static final List<String> ISOLATED = List.of(
            "archive_mode=off",
            "archive_command=",
            "restore_command=",
            "primary_conninfo=",
            "synchronous_standby_names=",
            "max_wal_senders=0",
            "max_worker_processes=0",
            "max_logical_replication_workers=0",
            "wal_keep_size=0",
            "max_wal_size=2GB",
            "shared_buffers=128MB",
            "huge_pages=off",
            "maintenance_work_mem=128MB",
            "logging_collector=off",
            "log_destination=stderr",
            "lc_messages=C",
            "restart_after_crash=on",
            "ignore_checksum_failure=off",
            "zero_damaged_pages=off");

    private final JobRun run;
    private final JobDirectory directory;
    private final ServerFiles files;
    private final Postmaster postmaster;
    private final Programs programs;

    JobServer(JobRun run, int niceness) throws IOException {
        this.run = run;
        directory = run.directory();
        var host = run.host();
        files = host.files();
        postmaster = new Postmaster(
                host.at(niceness),
                directory.data(),
                directory::data,
                directory.root().resolve("postgresql.log"),
                new ServerProcesses(directory.data(), host.waiting()),
                host.waiting());
        programs = Programs.require(
                host.home(),
                Integer.parseInt(
                        Files.readString(directory.data().resolve("PG_VERSION")).strip()));
    }

    Programs programs() {
        return programs;
    }

    /** Starts the server on a socket that only its account can reach. */
    void startPrivate() throws IOException {
        var access = directory.root().resolve("pg_hba.conf");
        files.write(access, "local all all trust\n");
        var settings = new ArrayList<>(ISOLATED);
        settings.addAll(List.of(
                "listen_addresses=",
                "port=" + JobDirectory.PORT,
                "ssl=off",
                "autovacuum=off",
                "cluster_name=copy-" + directory.id(),
                "hba_file=" + access,
                "unix_socket_directories=" + files.socketDirectory(directory.root(), JobDirectory.PORT),
                "external_pid_file=" + directory.root().resolve("pid")));
        if (programs.major() == 14) {
            settings.add("stats_temp_directory=pg_stat_tmp");
        }
        DiskOverrides.exclude(directory.data(), files);
        append("postgresql.conf", List.of("data_directory=" + directory.data()));
        configure(settings);
        start();
        rollBackPrepared();
    }

    /** No transaction manager finishes prepared transactions here, and they would hold their locks for ever. */
    private void rollBackPrepared() throws IOException {
        try (var server = connect("template1", SuperuserSession.CATALOG_ONLY)) {
            for (var database : server.values(START, "SELECT DISTINCT database FROM pg_prepared_xacts")) {
                try (var sql = connect(database, SuperuserSession.CATALOG_ONLY)) {
                    for (var id : sql.values(
                            START, "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")) {
                        sql.values(START, "ROLLBACK PREPARED " + Quoting.literal(id));
                    }
                }
            }
        }
    }

    /** @param settings each {@code name=value}; they override the backup's and earlier ones */
    void configure(List<String> settings) throws IOException {
        append("postgresql.auto.conf", settings);
    }

    private void append(String name, List<String> settings) throws IOException {
        var file = directory.data().resolve(name);
        Files.writeString(
                file,
                settings.stream()
                        .map(setting -> setting.split("=", 2))
                        .map(pair -> pair[0] + " = " + Quoting.setting(pair[1]))
                        .collect(Collectors.joining("\n", "\n", "\n")),
                StandardOpenOption.APPEND,
                LinkOption.NOFOLLOW_LINKS);
        ServerFiles.sync(file);
    }

    boolean isRunning() {
        return postmaster.running().isPresent() || postmaster.adopt();
    }

    /** Does nothing if it runs. */
    void start() throws IOException {
        if (isRunning()) {
            return;
        }
        postmaster.kill();
        if (postmaster.start(programs, postmaster.fences()) instanceof Outcome.Failed(var why)) {
            throw new IOException("the copy does not start: " + why);
        }
        var waiting = run.host().waiting();
        if (!waiting.until(
                        waiting.deadline(START),
                        Duration.ofMillis(50),
                        () -> postmaster.running().isEmpty() || isReady())
                || postmaster.running().isEmpty()) {
            throw new IOException("the copy does not accept connections");
        }
    }

    private boolean isReady() {
        try {
            return Files.readString(directory.data().resolve("postmaster.pid"))
                    .strip()
                    .endsWith("ready");
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Does nothing unless it runs. */
    void stop() throws IOException {
        if (!isRunning()) {
            return;
        }
        postmaster.signal(Signal.INT);
        if (!postmaster.awaitExit(run.host().waiting().deadline(START))) {
            throw new IOException("the copy does not shut down");
        }
    }

    /** A superuser's session while the server is private. No event trigger fires. */
    Sql connect(String database, String options) {
        return new Sql(
                () -> Sql.Target.copy(run.settings(), directory.socket(), database, NO_TRIGGERS + options),
                run.host().waiting().ticker());
    }

    /** The same as a role that is no superuser. */
    Sql connectAs(String role, String database, String options) {
        return new Sql(
                () -> {
                    var own = Sql.Target.copy(run.settings(), directory.socket(), database, "");
                    return new Sql.Target(
                            own.address(),
                            own.port(),
                            database,
                            role,
                            new Secret(""),
                            own.from(),
                            AgentSession.OPTIONS + options,
                            own.tls(),
                            false,
                            own.socket(),
                            List.of());
                },
                run.host().waiting().ticker());
    }

    /**
     * A superuser's session once the server is open on {@code port}, under the member's access rules. No event trigger
     * fires.
     */
    Sql connect(int port, String database, String options) {
        return new Sql(
                () -> {
                    var settings = run.latestSettings();
                    var socket = ServerFiles.socket(run.host().home().sockets(), port);
                    var local = Sql.Target.copy(settings, socket, database, NO_TRIGGERS + options);
                    return local.with()
                            .port(port)
                            .database(database)
                            .from(Optional.of(settings.address()))
                            .replication(false)
                            .fallbacks(
                                    database.equals(Sql.MAINTENANCE.value())
                                            ? List.of(BranchAccess.MAINTENANCE)
                                            : local.fallbacks())
                            .build();
                },
                run.host().waiting().ticker());
    }
}
