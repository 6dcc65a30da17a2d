package io.matriarch.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.agent.internal.deadman.Waiver;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.agent.AgentReport.Outcome;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.Rebuild;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.StorageReport;
import io.matriarch.protocol.internal.discard.LastLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What an agent may not forget, whatever happens to it: fsynced before anything is done because of it (A2).
 *
 * @param accepted the highest epoch it was assigned in; nothing of a lower one is accepted any more
 * @param assignment what it was told last
 * @param lease the lease by which it holds the leader key, for its successor to resume
 * @param outcomes of the last works it performed, oldest first, so that none is done twice
 * @param abstains set while it may have promised a leader to take no leader key ({@link Failsafe}): for how long, at the most
 * @param storage the last rewinds and clones, the WAL that it refuses to discard, and the last leader
 * @param waiver set while its primary may run without a write deadline
 */
@Withers
public record Pledge(
        Epoch accepted,
        Optional<Assignment> assignment,
        Optional<LeaseHandle> lease,
        List<Outcome> outcomes,
        Optional<Duration> abstains,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<StorageReport> storage,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Waiver> waiver)
        implements PledgeBuilder.With {

    /** With a write deadline. */
    public Pledge(
            Epoch accepted,
            Optional<Assignment> assignment,
            Optional<LeaseHandle> lease,
            List<Outcome> outcomes,
            Optional<Duration> abstains,
            Optional<StorageReport> storage) {
        this(accepted, assignment, lease, outcomes, abstains, storage, Optional.empty());
    }

    /** Without a rewind or clone. */
    public Pledge(
            Epoch accepted,
            Optional<Assignment> assignment,
            Optional<LeaseHandle> lease,
            List<Outcome> outcomes,
            Optional<Duration> abstains) {
        this(accepted, assignment, lease, outcomes, abstains, Optional.empty());
    }

    /** A new agent's. */
    public static final Pledge NONE = new Pledge(Epoch.NONE, Optional.empty(), Optional.empty(), List.of());

    private static final int MOST_OUTCOMES = 32;

    public Pledge {
        outcomes = List.copyOf(outcomes);
    }

    /** One that has promised no leader anything. */
    public Pledge(
            Epoch accepted, Optional<Assignment> assignment, Optional<LeaseHandle> lease, List<Outcome> outcomes) {
        this(accepted, assignment, lease, outcomes, Optional.empty());
    }

    Pledge accept(Assignment goal) {
        return with().accepted(goal.epoch()).assignment(Optional.of(goal)).build();
    }

    Pledge withLease(LeaseHandle handle) {
        return withLease(Optional.of(handle));
    }

    Pledge withoutLease() {
        return withLease(Optional.empty());
    }

    Pledge withOutcome(Outcome outcome) {
        var all = new ArrayList<>(outcomes);
        all.add(outcome);
        return withOutcomes(all.subList(Math.max(0, all.size() - MOST_OUTCOMES), all.size()));
    }

    /** The longest of what was promised counts. */
    Pledge abstaining(Duration binds) {
        var longest = abstains.filter(before -> before.compareTo(binds) > 0).orElse(binds);
        return withAbstains(Optional.of(longest));
    }

    /** The same without a promise to take no leader key for a while. */
    public Pledge abstainingNoMore() {
        return withAbstains(Optional.empty());
    }

    boolean hasDone(OperationId operation) {
        return outcomes.stream().anyMatch(outcome -> outcome.operation().equals(operation));
    }

    Optional<Assignment.Hold> hold() {
        return assignment.flatMap(goal -> goal instanceof Assignment.Rest rest ? rest.hold() : Optional.empty());
    }

    boolean isToLead() {
        return assignment.filter(goal -> goal instanceof Assignment.Lead).isPresent();
    }

    StorageReport stored() {
        return storage.orElse(StorageReport.NONE);
    }

    /** What the journal says of the cluster's WAL, by the assignment. */
    Optional<RecordedHistory> history() {
        return assignment.flatMap(goal -> switch (goal) {
            case Assignment.Lead lead -> lead.history();
            case Assignment.Follow follow -> follow.history();
            case Assignment.Detach _, Assignment.Rest _ -> Optional.empty();
        });
    }

    Pledge with(Optional<DiscardedWal> kept, List<Rebuild> rebuilds) {
        return with(kept, rebuilds, stored().lastLeader());
    }

    Pledge with(Optional<DiscardedWal> kept, List<Rebuild> rebuilds, Optional<LastLeader> lastLeader) {
        return withStorage(
                new StorageReport(Optional.empty(), kept, false, rebuilds, Optional.empty(), lastLeader).unlessEmpty());
    }
}
