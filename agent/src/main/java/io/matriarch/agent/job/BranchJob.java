package io.matriarch.agent.job;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.recovery.BackupRecovery;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.Delay;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores a copy, opens it to the cluster's users, and keeps it running until it is dropped or expires. */
record BranchJob(JobRun run) {

    private static final Logger LOG = LoggerFactory.getLogger(BranchJob.class);

    /** A lower priority than the cluster's clients, but not the lowest, because an operator is waiting. */
    private static final int NICENESS = 10;

    private static final int FIRST_PORT = 15_432;
    private static final int PORTS = 100;
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration AFTER_FAILED_START = Duration.ofSeconds(30);

    /** The orchestrator ends a branch at its TTL; the agent only if there is none. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** The content of {@link JobDirectory#branchFile}. Only an agent that starts again needs the wall clock, to know what is left of the TTL. */
    record Open(JobResult result, long expiresAtMillis) {}

    void perform(SideJob.Branch branch) throws IOException {
        freePort(branch);
        var repositories = run.host().sources().repositories().of(run.settings(), Optional.of(branch));
        var copy = new JobRestore(run, NICENESS);
        if (branch.restoration().isPresent()) {
            copy.to(repositories, branch.restoration().get());
        } else {
            copy.toPresent(repositories, false);
        }
        run.begin("opening");
        var server = new JobServer(run, NICENESS);
        try (var access = new BranchAccess(run)) {
            restrict(server, access);
            var port = freePort(branch);
            publish(server, port);
            var open = new Open(
                    run.opened(port),
                    run.host().clock().instant().plus(branch.ttl()).plus(GRACE).toEpochMilli());
            run.host().files().write(run.directory().branchFile(), ProtocolJson.write(open));
            keep(server, access, open);
        }
    }

    void resume() throws IOException {
        try (var access = new BranchAccess(run)) {
            keep(
                    new JobServer(run, NICENESS),
                    access,
                    ProtocolJson.read(Files.readString(run.directory().branchFile()), Open.class));
        }
    }

    /** Applies production's revocations while no user can connect. */
    private void restrict(JobServer server, BranchAccess access) throws IOException {
        server.startPrivate();
        try (var sql = server.connect(BranchAccess.MAINTENANCE, sessionOptions())) {
            access.distrust();
            access.enforce(sql, database -> server.connect(database, sessionOptions()));
        }
        server.stop();
    }

    private void publish(JobServer server, int port) throws IOException {
        server.configure(access(port));
        server.start();
    }

    /** Verifiers stay out of the log and of {@code pg_stat_statements}. */
    private String sessionOptions() {
        return SuperuserSession.CATALOG_ONLY
                + SuperuserSession.ofVersionIn(run.directory().data())
                + " -c log_min_error_statement=panic -c pg_stat_statements.track=none";
    }

    /** A branch that cannot be made to follow production is stopped, and opened again only after it has been. */
    private void keep(JobServer server, BranchAccess access, Open open) throws IOException {
        int port = open.result().port().orElseThrow();
        run.report("open", open.result());
        var expiry = run.host()
                .waiting()
                .deadline(Duration.ofMillis(
                        Math.max(0, open.expiresAtMillis() - run.host().clock().millis())));
        var rules = "";
        var mustStop = false;
        try (var control = server.connect(port, Sql.MAINTENANCE.value(), sessionOptions())) {
            while (!Thread.currentThread().isInterrupted() && !expiry.hasPassed()) {
                BackupRecovery.requireReserve(
                        run.directory().root(), run.directory().reserveBytes());
                var pause = POLL;
                var reopens = mustStop || !server.isRunning();
                try {
                    if (reopens) {
                        control.disconnect();
                        server.stop();
                        restrict(server, access);
                        publish(server, port);
                    }
                    access.enforce(control, database -> server.connect(port, database, sessionOptions()));
                    rules = reloaded(control, rules);
                    mustStop = false;
                } catch (IOException e) {
                    if (Thread.currentThread().isInterrupted()) {
                        return;
                    }
                    LOG.warn("branch {}: {}", run.directory().id(), e.getMessage());
                    if (reopens) {
                        server.stop();
                    }
                    mustStop = true;
                    pause = reopens ? AFTER_FAILED_START : Duration.ZERO;
                }
                Delay.sleep(run.host().waiting(), pause);
            }
        }
    }

    /** Has the branch read the member's access rules again if they differ from {@code loaded}, and returns them. */
    private String reloaded(Sql branch, String loaded) throws IOException {
        var live = run.host().home().data();
        var rules = new StringBuilder();
        for (var name : List.of("pg_hba.conf", "pg_ident.conf")) {
            try {
                rules.append(Files.readString(live.resolve(name), StandardCharsets.ISO_8859_1));
            } catch (NoSuchFileException beingReplaced) {
                return loaded;
            }
        }
        if (!loaded.contentEquals(rules)) {
            branch.values(QUERY_TIMEOUT, "SELECT pg_reload_conf()");
        }
        return rules.toString();
    }

    private int freePort(SideJob.Branch branch) throws IOException {
        int first = branch.port().orElse(FIRST_PORT);
        var address = run.settings().address();
        return IntStream.range(first, first + (branch.port().isPresent() ? 1 : PORTS))
                .filter(port -> {
                    try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral(address.value()))) {
                        return true;
                    } catch (IOException inUse) {
                        return false;
                    }
                })
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "port %d is in use on %s; choose another with --port".formatted(first, address)));
    }

    /** The access rules and the certificate of this host's member. */
    private List<String> access(int port) throws IOException {
        var host = run.host();
        var live = host.home().data();
        var settings = new ArrayList<>(List.of(
                "listen_addresses=" + run.settings().address().value(),
                "port=" + port,
                "autovacuum=on",
                "unix_socket_directories="
                        + host.files().socketDirectory(host.home().sockets(), port),
                "hba_file=" + live.resolve("pg_hba.conf"),
                "ident_file=" + live.resolve("pg_ident.conf")));
        for (var name : List.of("postgresql.conf", "postgresql.auto.conf")) {
            if (Files.exists(live.resolve(name))) {
                Configuration.valuesIn(Files.readString(live.resolve(name))).forEach((setting, value) -> {
                    if (setting.matches(
                            "ssl(_(cert_file|key_file|ca_file|crl_file|crl_dir|passphrase_command|min_protocol_version))?")) {
                        settings.add(setting + "="
                                + (setting.matches(".*_(file|dir)") && !value.isEmpty() ? live.resolve(value) : value));
                    }
                });
            }
        }
        return settings;
    }
}
