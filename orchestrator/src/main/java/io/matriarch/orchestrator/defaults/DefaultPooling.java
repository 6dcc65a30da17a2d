package io.matriarch.orchestrator.defaults;

import io.matriarch.core.service.PoolLimits;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;

/** Without {@code pgbouncer_poolmode}, each client has a server session of its own. */
final class DefaultPooling implements ChangedDefault {
    @Override
    public String key() {
        return "pgbouncer_poolmode";
    }

    @Override
    public String formerValue() {
        return "transaction";
    }

    @Override
    public ClusterSettings appliedTo(ClusterSettings settings, List<InstanceSpec> members) {
        var sidecars = settings.sidecars();
        return sidecars.pooler()
                .filter(pooler -> pooler.mode() == PoolMode.TRANSACTION)
                .map(pooler ->
                        settings.withPeriphery(sidecars.withPooler(Optional.of(pooler.withMode(PoolMode.SESSION)))))
                .orElse(settings);
    }

    @Override
    public boolean isOverruledBy(ClusterSettings settings, List<InstanceSpec> members) {
        return settings.declared(NamedSetting.DEFAULTS).equals(Optional.of("pigsty"));
    }

    @Override
    public Optional<String> effect(ClusterSettings settings, List<InstanceSpec> members) {
        return Optional.of(
                "session pooling replaces transaction pooling, by a reload: no client gets another's settings, locks or"
                        + " statements, but each needs a connection of the server and has to reconnect after a switchover;"
                        + " a client that has prepared statements by now may have to reconnect once");
    }

    @Override
    public Optional<String> harmTo(ConnectedClients clients, ClusterSettings settings) {
        return excess(clients, settings);
    }

    /** Present unless each client would get a connection of its own. */
    static Optional<String> excess(ConnectedClients clients, ClusterSettings settings) {
        var fit = PoolLimits.of(settings).map(PoolLimits::fewestSessions).orElse(Integer.MAX_VALUE);
        if (!clients.isKnown()) {
            return Optional.of(
                    "PgBouncer's clients may not fit (an agent is unreachable, or has not counted them yet)");
        }
        return Optional.of("only %d of the %d clients that PgBouncer has for one server are sure to get a connection"
                        .formatted(fit, clients.mostOfOneServer()))
                .filter(_ -> clients.mostOfOneServer() > fit);
    }
}
