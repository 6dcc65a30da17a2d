package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.access.HostAccess;
import io.matriarch.agent.config.PoolerVersion;
import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The sidecars of a host whose roles and access rules have not been read. */
public final class TestSidecars {

    static final HostAccess UNKNOWN_ACCESS = HostAccess.unknown();

    private static final PoolerVersion OLDEST = new PoolerVersion(1, 18);

    private TestSidecars() {}

    /** With the usual directories below {@code directory}. */
    public static Home home(Path directory) {
        return new Home(
                directory,
                directory.resolve("data"),
                directory.resolve("sockets"),
                directory.resolve("logs"),
                directory.resolve("quarantine"),
                List.of());
    }

    public static Optional<Sidecar> haproxy(SidecarFacts facts) {
        return haproxy(facts, true);
    }

    public static Optional<Sidecar> haproxy(SidecarFacts facts, boolean quietFilter) {
        return Haproxy.of(facts, quietFilter, UNKNOWN_ACCESS.admitted(facts.config()));
    }

    /** With files that every supported version reads. */
    public static List<Sidecar> poolers(SidecarFacts facts) {
        return Pgbouncer.of(facts, Optional.empty(), UNKNOWN_ACCESS).stream()
                .map(newest -> newest.withFiles(PoolerReload.forVersion(OLDEST, newest.files())))
                .toList();
    }
}
