package io.matriarch.agent.postgres;

import io.matriarch.json.ProtocolJson;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.internal.job.JobResult;
import io.matriarch.protocol.internal.job.SideJob;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores a copy, opens it to the cluster's users, and keeps it running until it is dropped or expires. */
record BranchJob(JobRun run) {

    private static final Logger LOG = LoggerFactory.getLogger(BranchJob.class);

    /** Below the cluster's clients, but an operator is waiting for it. */
    private static final int NICENESS = 10;

    private static final int FIRST_PORT = 15_432;
    private static final int PORTS = 100;
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration AFTER_FAILED_START = Duration.ofSeconds(30);

    /** The orchestrator ends a branch at its TTL; the agent only if there is none. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** The content of {@link JobDirectory#branchFile}. */
    record Open(JobResult result, long expiresAtMillis) {}

    void perform(SideJob.Branch branch) throws IOException {
        freePort(branch);
        var repositories = run.host().sources().repositories();
        var cluster = run.settings().instance().cluster();
        var copy = new CopyRestore(run, NICENESS);
        if (branch.restoration().isPresent()) {
            copy.to(repositories.all(cluster), branch.restoration().get());
        } else {
            copy.toPresent(repositories.declared(cluster), false);
        }
        run.begin("opening");
        var server = new CopyServer(run, NICENESS);
        server.startPrivate();
        try (var sql = server.connect("template1", AgentSession.CATALOG_ONLY + " -c log_min_error_statement=panic")) {
            // With its slot's name, DROP SUBSCRIPTION here would drop the slot that the cluster reads.
            sql.values(ANSWER, "UPDATE pg_subscription SET subenabled = false, subslotname = NULL");
            copyLogins(sql);
        }
        server.stop();
        var port = freePort(branch);
        server.configure(access(port));
        server.start();
        var open = new Open(
                run.opened(port),
                run.host().clock().instant().plus(branch.ttl()).plus(GRACE).toEpochMilli());
        run.host().files().write(run.directory().branchFile(), ProtocolJson.write(open));
        keep(server, open);
    }

    void resume() throws IOException {
        keep(
                new CopyServer(run, NICENESS),
                ProtocolJson.read(Files.readString(run.directory().branchFile()), Open.class));
    }

    private void keep(CopyServer server, Open open) throws IOException {
        var waiting = run.host().waiting();
        run.report("open", open.result());
        while (!Thread.currentThread().isInterrupted() && run.host().clock().millis() < open.expiresAtMillis()) {
            BackupRecovery.requireReserve(
                    run.directory().root(), run.directory().reserveBytes());
            var pause = POLL;
            try {
                server.start();
            } catch (IOException e) {
                LOG.warn("branch {}: {}", run.directory().id(), e.getMessage());
                pause = AFTER_FAILED_START;
            }
            waiting.sleep(pause);
        }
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

    /** A password that was changed since, or a role that was dropped or locked, must not work again. If the member's server is down or delayed, only the inventory's users log in. */
    private void copyLogins(Sql copy) throws IOException {
        try (var live = run.host().connect(run.settings())) {
            var isCurrent = run.settings().delay().isEmpty()
                    && !run.settings().isNostream()
                    && live.ask(ANSWER, connection -> true).toOptional().isPresent();
            if (!isCurrent) {
                LOG.info("the server is down or delayed, so the branch has only the logins of the inventory");
            }
            var declared = new TreeMap<String, Secret>();
            run.settings().rolePasswords().forEach((role, password) -> declared.put(role.value(), password));
            for (var role : copy.values(
                    ANSWER, "SELECT rolname FROM pg_authid WHERE rolcanlogin AND rolname <> current_user")) {
                var login = isCurrent
                        ? live
                                .values(
                                        ANSWER,
                                        "SELECT format('PASSWORD %L VALID UNTIL %L', rolpassword, coalesce(rolvaliduntil, 'infinity')) FROM pg_authid WHERE rolcanlogin AND rolname = "
                                                + Quoting.literal(role))
                                .stream()
                                .findFirst()
                        : Optional.ofNullable(declared.get(role))
                                .map(password -> "PASSWORD " + Quoting.literal(password.value()));
                copy.values(ANSWER, "ALTER ROLE %s %s".formatted(Quoting.identifier(role), login.orElse("NOLOGIN")));
            }
        }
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
