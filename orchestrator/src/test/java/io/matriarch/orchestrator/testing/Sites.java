package io.matriarch.orchestrator.testing;

import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.site.SiteStatus;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A pair of clusters with one instance each, and the events of a switch from east to west. Times are seconds after their bootstrap. */
public final class Sites {

    public static final ClusterName EAST = new ClusterName("pg-east");
    public static final ClusterName WEST = new ClusterName("pg-west");
    public static final OperationId SWITCH = new OperationId("op-switch");
    public static final SiteToken TOKEN = new SiteToken(
            SWITCH, 1, WEST, new SystemIdentifier("7"), new Timeline(1), Lsn.parse("0/3000100"), new Timeline(1));

    private Sites() {}

    /** Both are ready for a switch. */
    public static void pair(FakeClusters clusters) {
        for (var name : List.of(EAST, WEST)) {
            clusters.append(name, built(name, TOKEN.system()));
            observe(clusters, name, true, "");
        }
    }

    public static ClusterEvent[] built(ClusterName name, SystemIdentifier system) {
        var settings = SitePair.recording(
                SitePair.joining(ClusterSettings.defaults(), spec(peer(name))),
                SiteRecord.of(0, name.equals(EAST) ? SiteRole.WRITABLE : SiteRole.STANDBY));
        var operation = new OperationId("op-bootstrap");
        return new ClusterEvent[] {
            new ClusterRegistered(name, settings, at(0)),
            new InstanceAdded(spec(name).instances().getFirst(), at(0)),
            new BootstrapStarted(operation, new Epoch(1), name.instance(1), at(0)),
            new BootstrapCompleted(
                    operation, new Epoch(1), name.instance(1), system, new Timeline(1), at(0), Optional.empty())
        };
    }

    /** Its actor shows the record of its journal from now on. An empty {@code refusal} is none. */
    public static void observe(FakeClusters clusters, ClusterName name, boolean streaming, String refusal) {
        var live = ModelCluster.managed(false).live();
        var status = new SiteStatus(
                peer(name),
                SiteRecord.of(clusters.at(name, Long.MAX_VALUE).state().settings()),
                Optional.empty(),
                Optional.empty(),
                streaming,
                Optional.of(2048L),
                Optional.of(Duration.ofMillis(1500)),
                Optional.of(refusal).filter(text -> !text.isEmpty()),
                List.of("a note of " + name),
                List.of());
        clusters.observe(name, with(live, status));
    }

    public static LiveInputs with(LiveInputs live, SiteStatus status) {
        return new LiveInputs(
                live.at(),
                live.observed(),
                live.replication(),
                live.refusal(),
                live.conditions(),
                live.disks(),
                Optional.of(status),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** At the east, after its checkpoint: it stops at 12, and issues the token at 13. */
    public static ClusterEvent[] demotion() {
        return new ClusterEvent[] {
            step(SiteSwitch.Phase.STOPPING, 2, 12),
            role(SiteRole.DEMOTED, 13),
            step(SiteSwitch.Phase.DEMOTED, 2, 13),
            started(EAST, 3, 13),
            completed(EAST, 3, 1, 14)
        };
    }

    /** From the token at 14 to the first commit at 16. */
    public static ClusterEvent[] promotion(ClusterName name) {
        return new ClusterEvent[] {
            step(SiteSwitch.Phase.CATCHING_UP, 3, 14),
            role(SiteRole.WRITABLE, 15),
            step(SiteSwitch.Phase.PROMOTING, 3, 15),
            started(name, 4, 15).losing(PossibleLoss.NONE),
            completed(name, 4, 2, 16),
            ended(name.equals(WEST), 16)
        };
    }

    /** At the east, from 17 on. */
    public static ClusterEvent[] following() {
        return new ClusterEvent[] {
            step(SiteSwitch.Phase.FOLLOWING, 3, 17),
            role(SiteRole.STANDBY, 20),
            step(SiteSwitch.Phase.REJOINING, 3, 20),
            ended(true, 25)
        };
    }

    public static SiteSwitchAdvanced step(SiteSwitch.Phase phase, long epoch, int second) {
        return new SiteSwitchAdvanced(
                new SiteSwitch(SWITCH, phase, at(second), true, new Epoch(epoch), Optional.of(TOKEN), Optional.empty()),
                "phase " + phase,
                at(second));
    }

    public static SiteRoleChanged role(SiteRole role, int second) {
        return new SiteRoleChanged(
                new SiteRecord(1, role, Optional.of(TOKEN).filter(_ -> role == SiteRole.DEMOTED)),
                Optional.of(new Timeline(1)).filter(_ -> role == SiteRole.WRITABLE),
                "the stated reason",
                at(second));
    }

    public static SiteSwitchEnded ended(boolean succeeded, int second) {
        return new SiteSwitchEnded(SWITCH, succeeded, succeeded ? "done" : "it was aborted", at(second));
    }

    public static FailoverStarted started(ClusterName name, long epoch, int second) {
        return new FailoverStarted(
                new OperationId("op-" + epoch),
                new Epoch(epoch),
                Optional.of(name.instance(1)),
                name.instance(1),
                "",
                at(second),
                at(second),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                at(second));
    }

    public static FailoverCompleted completed(ClusterName name, long epoch, int timeline, int second) {
        return new FailoverCompleted(
                new OperationId("op-" + epoch),
                new Epoch(epoch),
                name.instance(1),
                new Timeline(timeline),
                List.of(),
                at(second));
    }

    /** The east discards three transactions. */
    public static InstanceRebuildStarted rewind(int timeline, int second) {
        var wal = new DiscardedWal(
                new Timeline(timeline),
                TOKEN.end(),
                Lsn.parse("0/4000900"),
                Optional.of(3L),
                Optional.of(Lsn.parse("0/4000800")),
                false);
        return new InstanceRebuildStarted(
                EAST.instance(1),
                new Rebuild(
                        "r" + second,
                        Rebuild.Method.REWIND,
                        new Epoch(3),
                        "10.2.0.1",
                        "diverged",
                        Optional.of(wal),
                        Optional.empty()),
                at(second));
    }

    public static Instant at(int second) {
        return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second);
    }

    private static ClusterName peer(ClusterName name) {
        return name.equals(EAST) ? WEST : EAST;
    }

    private static ClusterSpec spec(ClusterName name) {
        return new ClusterSpec(
                name,
                ClusterSettings.defaults(),
                List.of(new InstanceSpec(
                        name.instance(1),
                        new NodeAddress(name.equals(EAST) ? "10.1.0.1" : "10.2.0.1"),
                        DeclaredRole.PRIMARY)));
    }
}
