package io.matriarch.core.instance;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.observation.NodeView;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.state.Removal;
import java.time.Instant;
import java.util.Optional;

/** The progress of the removal of a whole cluster. */
public final class RemovalProgress {

    private RemovalProgress() {}

    public static Reaction react(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var removal = state.removal().orElseThrow();
        if (JournalGap.needsInventory(state, observed)) {
            // Nothing is sent to the agents: what runs on these hosts may be a later cluster of the same name.
            return Reaction.of(new ClusterRemoved(removal.operation(), false, now));
        }
        var done = state.instances().keySet().stream().allMatch(id -> mayBeRemoved(removal, observed.node(id), now));
        return done
                ? Reaction.of(new ClusterRemoved(removal.operation(), removal.deleteData(), Optional.of(true), now))
                : Reaction.none();
    }

    /** A deletion has to be confirmed by the agent. If the data stay, an unreachable instance is removed as it is. */
    private static boolean mayBeRemoved(Removal removal, NodeView node, Instant now) {
        if (removal.deleteData()) {
            return node.report()
                    .flatMap(report -> report.outcomeOf(removal.operation()))
                    .filter(outcome -> outcome.failure().isEmpty())
                    .isPresent();
        }
        var unreachableForLong = !node.isAttached()
                && node.contact().since().isBefore(now.minusSeconds(10))
                && removal.startedAt().isBefore(now.minusSeconds(10));
        return unreachableForLong || (node.isAttached() && LostHosts.isStoppedWithoutKey(node));
    }
}
