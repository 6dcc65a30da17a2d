package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The fallback of a reversible upgrade: promoted in private, and the target of one link for each database. */
public record Fallback(LinkHost host, OperationId upgrade, ServerSettings settings, int version) {

    private static final String SIDE = "the fallback";
    private static final String RETRY = "wal_retrieve_retry_interval";

    LinkRole role() {
        return new LinkRole(LinkOrder.nameOf(upgrade));
    }

    private Sql.Target target(String database) {
        return Sql.Target.copy(
                        settings,
                        new PrivateServer(host).socket(PrivateServer.PORT),
                        database,
                        SuperuserSession.CATALOG_ONLY)
                .withoutFallbacks();
    }

    Session admin(String database) throws IOException {
        return Session.local(target(database), SIDE);
    }

    Session reader(String database) throws IOException {
        return Session.local(target(database).withUser(role().name()).withOptions(AgentSession.OPTIONS), SIDE);
    }

    Subscription subscription(String database) {
        return new Subscription(UpgradedPrimary.publication(upgrade, database), host);
    }

    /**
     * Starts it unless it runs, and returns its databases. It must not act as the primary that it is a copy of, so it archives nothing, and
     * loads no library that could have a worker.
     */
    List<String> start() throws IOException {
        var server = new PrivateServer(host);
        if (!server.isReady()) {
            server.take(version);
            var standby = server.data().resolve("standby.signal");
            if (Files.exists(standby)) {
                host.files().rename(standby, server.data().resolve("recovery.signal"));
            }
            var options = new ArrayList<>(List.of(
                    "cluster_name=" + settings.instance() + "-fallback",
                    "listen_addresses=",
                    "ssl=off",
                    "archive_mode=off",
                    "restore_command=false",
                    "recovery_end_command=",
                    "archive_cleanup_command=",
                    "recovery_target_timeline=current",
                    "hot_standby=off",
                    "shared_preload_libraries=",
                    // The primary's shutdown waits until its last commits are flushed here.
                    "wal_writer_delay=10ms",
                    "max_logical_replication_workers=1000",
                    "max_replication_slots=1000"));
            if (version >= 17) {
                options.add("event_triggers=off");
            }
            if (version >= 18) {
                options.add("max_active_replication_origins=1000");
            }
            server.start(PrivateServer.PORT, "", options);
        }
        try (var admin = admin("template1")) {
            if (!role().exists(admin)) {
                role().create(admin, "BYPASSRLS", Login.passwordOf(settings, upgrade));
            }
            return UpgradedPrimary.databases(admin);
        }
    }

    /** How soon a subscription reconnects. The agent writes postgresql.conf anew before the member's own server starts. */
    void reconnectAfter(Duration pause) throws IOException {
        var server = new PrivateServer(host);
        var file = server.data().resolve("postgresql.conf");
        var others = Files.readString(file)
                .lines()
                .filter(line -> !line.startsWith(RETRY))
                .collect(Collectors.joining("\n"));
        host.files().write(file, "%s\n%s = '%dms'\n".formatted(others, RETRY, pause.toMillis()));
        server.control("reload");
    }

    /**
     * Removes the links, and leaves the data directory in place, stopped. Returns notes.
     *
     * @param hasEverything whether the sequences were copied after the primary's last write
     */
    public List<String> end(boolean hasEverything) throws IOException {
        var notes = new ArrayList<String>();
        for (var database : start()) {
            try (var admin = admin(database)) {
                var subscription = subscription(database);
                if (!hasEverything) {
                    subscription.stop(admin);
                    var applied = subscription.applied(admin);
                    notes.add("database %s has %s"
                            .formatted(
                                    database,
                                    applied.isEmpty() || applied.equals("0/0")
                                            ? "no write since the upgrade"
                                            : "the commits up to %s of the upgraded primary".formatted(applied)));
                    role().admit(admin, Scope.WHOLE_CLUSTER);
                    try (var reader = reader(database)) {
                        new Sequences(Scope.WHOLE_CLUSTER).advance(reader.within(Session.SLOW), admin);
                    }
                }
                subscription.drop(admin);
                role().dismiss(admin);
            }
        }
        try (var admin = admin("template1")) {
            role().drop(admin);
        }
        // Another promotion gives it a timeline that the archive has not seen, and whose history is archived.
        host.files().write(new PrivateServer(host).data().resolve("standby.signal"), "");
        new PrivateServer(host).end(true);
        return notes;
    }
}
