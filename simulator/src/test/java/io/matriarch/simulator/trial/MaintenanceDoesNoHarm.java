package io.matriarch.simulator.trial;

import io.matriarch.protocol.host.HostWork;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.node.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Maintenance alone never stops commits, leaves a cluster without a successor, or takes etcd's majority. With a host lost, it takes
 * no further one that is needed, and commits resume without the lost one. It judges by servers and clients, not by reports.
 */
final class MaintenanceDoesNoHarm {
    /** For a switchover, and for the standbys to follow the new primary. */
    private static final Duration PAUSE = Duration.ofSeconds(3);

    /** Until a lost host must have been noticed. */
    private static final Duration NOTICE = Duration.ofSeconds(10);

    /** For a reboot that has begun, a failover, and the drained member's return. */
    private static final Duration RECOVERY = Duration.ofSeconds(45);

    private final SharedHosts fleet;
    private final Map<String, Instant> lastHeld = new TreeMap<>();
    private Instant lostAt = Instant.MAX;
    private boolean disturbed;

    MaintenanceDoesNoHarm(SharedHosts fleet) {
        this.fleet = fleet;
        fleet.clusters.forEach(world -> world.history.listen((_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.WriteAcknowledged) {
                lastHeld.put(noCommits(world), fleet.time.instant());
            }
        }));
        fleet.every(Duration.ofMillis(100), this::look);
        fleet.onPhase(this::judgeStep);
    }

    /** The limits of a fault hold from now on, until that is over and both clusters are whole. */
    void disturbedFor(Duration length) {
        lostAt = fleet.time.instant();
        disturbed = true;
        fleet.time.after(length, () -> disturbed = false);
    }

    private void look() {
        if (!disturbed && !lostAt.equals(Instant.MAX) && fleet.clusters.stream().allMatch(World::isHealthy)) {
            lostAt = Instant.MAX;
            lastHeld.clear();
        }
        var alone = lostAt.equals(Instant.MAX);
        require(fleet.hasMajority(), alone ? Duration.ZERO : RECOVERY, "etcd has no majority");
        for (var world : fleet.clusters) {
            require(false, alone ? PAUSE : RECOVERY, noCommits(world));
            require(
                    successors(world).findAny().isPresent(),
                    alone ? PAUSE : RECOVERY,
                    world.spec.name() + " has no successor");
        }
    }

    private void judgeStep(Node host, HostWork.Phase phase) {
        var takesMore = switch (phase) {
            case SWITCHING, STOPPING, PATCHING, REBOOTING -> true;
            case BUILDING, QUEUED, LEAVING, DRAINED, PATCHED, RETURNING, ENDED -> false;
        };
        var now = fleet.time.instant();
        if (!takesMore || (!lostAt.isAfter(now) && lostAt.isAfter(now.minus(NOTICE)))) {
            return;
        }
        if (successors(fleet.clusterOf(host.instance())).allMatch(host::equals)) {
            violated("%s is %s without another standby".formatted(host.instance(), phase.word()));
        }
        if (phase != HostWork.Phase.STOPPING
                && fleet.voters.contains(host)
                && !fleet.voters.stream().allMatch(Node::isUp)) {
            violated("%s is %s while etcd needs it".formatted(host.instance(), phase.word()));
        }
    }

    private static Stream<Node> successors(World world) {
        return TwoSites.primary(world).stream()
                .flatMap(primary ->
                        world.all().stream().filter(host -> host.postgres().isStreamingFrom(primary.instance())));
    }

    private static String noCommits(World world) {
        return world.spec.name() + " commits nothing";
    }

    private void require(boolean holds, Duration within, String otherwise) {
        var now = fleet.time.instant();
        var since = lastHeld.merge(otherwise, now, (before, _) -> holds ? now : before);
        if (now.isAfter(since.plus(within))) {
            violated(otherwise);
        }
    }

    private void violated(String what) {
        if (fleet.violations.stream().noneMatch(known -> known.startsWith(what))) {
            fleet.violations.add("%s at %s".formatted(what, Duration.ofNanos(fleet.time.nowNanos())));
        }
    }
}
