package io.matriarch.core.drain;

import io.matriarch.core.decision.Operation;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The long transactions on the standbys that a major upgrade is going to stop. They are waited for before the primary drains. No reader is
 * held, because a transaction on the primary may need a read to end.
 *
 * @param since when the wait began
 */
public record StandbyReaders(Drain ofPrimary, Instant since) {

    public boolean areAwaited() {
        return !transactions().isEmpty()
                && ofPrimary
                        .clients()
                        .flatMap(clients -> clients.phaseOf(ofPrimary.operation()))
                        .isEmpty()
                && !ofPrimary.context().hasLasted(since, DrainOrder.LONGEST_WAIT);
    }

    /** As {@link Drain#then}, with the primary's drain after this wait. */
    public List<ClusterEvent> then(List<ClusterEvent> stop, Function<String, List<ClusterEvent>> abort) {
        if (areAwaited()) {
            return List.of();
        }
        if (ofPrimary.isTerminationForbidden()
                && standbys().anyMatch(standby -> standby.clients().isEmpty())) {
            return abort.apply("--no-terminate needs an agent of the orchestrator's release on every standby");
        }
        var left = transactions();
        if (!left.isEmpty() && ofPrimary.isTerminationForbidden()) {
            return abort.apply("--no-terminate was given, and transactions have not ended: " + String.join(", ", left));
        }
        var ended = Stream.of(new TerminationDecided(
                        ofPrimary.operation(), true, left, ofPrimary.context().now()))
                .filter(_ -> !left.isEmpty());
        return ofPrimary.then(Stream.concat(ended, stop.stream()).toList(), abort);
    }

    public Operation.Progress shownIn(Operation.Progress usual) {
        return areAwaited()
                ? new Operation.Progress(
                        "draining",
                        since,
                        "the end of " + String.join(", ", transactions()),
                        usual.deadline(),
                        usual.atDeadline())
                : ofPrimary.shownIn(usual);
    }

    private List<String> transactions() {
        return standbys()
                .flatMap(standby -> standby.transactions().stream().map(one -> one + " on " + standby.instance()))
                .toList();
    }

    private Stream<Drain> standbys() {
        return ofPrimary.context().members(id -> !id.equals(ofPrimary.instance())).stream()
                .map(id -> new Drain(ofPrimary.context(), ofPrimary.operation(), id));
    }
}
