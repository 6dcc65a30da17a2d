package io.matriarch.core.failover;

import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Whether a primary that is to be replaced may still accept writes. */
final class Fencing {

    private final ClusterState state;
    private final Leadership leader;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final SynchronousStandbys standbys;

    Fencing(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        this.state = state;
        this.leader = leader;
        this.observed = observed;
        this.timings = timings;
        this.now = now;
        this.standbys = new SynchronousStandbys(state, leader, observed, timings, now);
    }

    /** Why it may, although its agent cannot be told to stop it; empty when a failover is safe. */
    Optional<String> signsOfLife() {
        var node = observed.node(leader.instance());
        if (node.fencedAt().isPresent() || state.isStandby()) {
            return Optional.empty();
        }
        if (mayStillBeAcknowledged(node)) {
            return Optional.of(
                    "its synchronous standbys may still acknowledge its commits: " + standbys.quorumExplanation());
        }
        if (node.isAttached() || !(observed.key() instanceof LeaderKey.Absent)) {
            return Optional.empty();
        }
        if (node.contact() instanceof Contact.Detached gone && gone.hostAnswers()) {
            return Optional.of(
                    "its host is reachable but its agent is not, and PostgreSQL has not been fenced over SSH yet");
        }
        return unexpiredLease()
                .or(() -> standbysStillServed().stream().findFirst().map(Evidence::sentence));
    }

    /** Why the missing leader key does not show that its lease has expired. */
    Optional<String> unexpiredLease() {
        return Optional.of(
                        "etcd has lost the cluster's keys: the primary may accept writes until its lease would have expired")
                .filter(_ -> LossBound.isEtcdEmptied(observed)
                        && now.isBefore(observed.keySince().plus(timings.lease().ttl())));
    }

    private boolean mayStillBeAcknowledged(NodeView node) {
        var stopped = node.isAttached()
                && node.postgres().filter(PostgresReport::isStopped).isPresent();
        return standbys.areRequired() && !stopped && !standbys.canBeDetached();
    }

    /** The standbys that still receive WAL from it. */
    List<Evidence> standbysStillServed() {
        var served = new ArrayList<Evidence>();
        for (var id : state.instances().keySet()) {
            var node = observed.node(id);
            if (!id.equals(leader.instance()) && node.isAttached() && receives(node)) {
                served.add(new Evidence.StandbyReceives(id, node.position().orElse(Lsn.ZERO), now));
            }
        }
        return served;
    }

    /** Whether it has had a message from the primary within the time in which a live one sends several. */
    private boolean receives(NodeView node) {
        return node.reportedAfter(now.minus(timings.standbySilence()))
                && node.receivesFrom(
                        state.instance(leader.instance()).orElseThrow().spec().address(), timings.standbySilence());
    }
}
