package io.matriarch.orchestrator.risk;

import io.matriarch.orchestrator.explain.Forecast;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Zones;
import java.util.List;
import java.util.Optional;

/** What would happen if the primary's whole zone were lost now. Says nothing of a cluster that is in one zone and has no zone settings. */
final class ZoneRisk {

    private final ClusterState state;
    private final Forecast forecast;
    private final Zones zones;
    private final InstanceId primary;

    /** @param state with a leader */
    ZoneRisk(ClusterState state, Forecast forecast) {
        this.state = state;
        this.forecast = forecast;
        this.zones = Zones.of(state);
        this.primary = state.leader().orElseThrow().instance();
    }

    /** @param survivesHostLoss whether a failover would follow the loss of the primary's host alone; if not, other findings say why */
    Optional<Risk.Finding> finding(boolean survivesHostLoss) {
        var apart = state.instances().keySet().stream()
                .filter(id -> zones.areApart(primary, id))
                .toList();
        var running = apart.stream()
                .filter(id -> forecast.observed().node(id).isAttached()
                        && forecast.observed().node(id).isRunningStandby())
                .toList();
        var synchronous = state.standbys();
        if (state.isQuorum() && zones.policy().sync() != CrossZoneSync.OFF && synchronous.count(running) == 0) {
            return Optional.of(
                    synchronous.count(apart) > 0
                            ? Risk.Finding.critical(
                                    "no-standby-in-other-zone",
                                    "no synchronous standby outside the zone of %s is available, so commits wait"
                                            .formatted(primary))
                            : Risk.Finding.warning(
                                    "no-standby-in-other-zone",
                                    "no standby outside the zone of %s is synchronous, so commits are in that zone only"
                                            .formatted(primary)));
        }
        return apart.isEmpty() || !survivesHostLoss ? Optional.empty() : afterZoneLoss(running);
    }

    private Optional<Risk.Finding> afterZoneLoss(List<InstanceId> survivors) {
        var zone = zones.zoneOf(primary).orElseThrow();
        var ruling = forecast.afterLossWith(state.instances().keySet().stream()
                .filter(id -> !id.equals(primary) && !zones.areApart(primary, id))
                .toList());
        if (ruling.target().isEmpty()) {
            return Optional.of(Risk.Finding.warning(
                    "zone-loss-blocks-failover",
                    "no automatic failover would follow the loss of zone %s: %s".formatted(zone, ruling.reason())));
        }
        return ruling.standbys()
                .filter(set ->
                        SyncPolicy.of(state.settings()).strict() && set.count(survivors) < set.acknowledgements())
                .map(_ -> Risk.Finding.warning(
                        "zone-loss-blocks-writes",
                        "after the loss of zone %s, %s would be promoted, but its commits would wait for a synchronous standby"
                                .formatted(zone, ruling.target().get())));
    }
}
