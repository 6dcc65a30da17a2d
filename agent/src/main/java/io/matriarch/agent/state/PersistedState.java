package io.matriarch.agent.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport.Outcome;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.RecordedHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The content of the agent state file, which is synced to disk before the agent acts on it (A2).
 *
 * @param accepted the highest epoch of any assignment; assignments of lower epochs are refused
 * @param assignment the last one that it accepted
 * @param lease the lease on the leader key, for the next agent to resume
 * @param outcomes of the last tasks, oldest first, so that none runs twice
 * @param abstains set while a failsafe acknowledgement may forbid acquiring the leader key: its longest duration
 * @param storage the last rewinds and clones, the WAL that it refuses to discard, and the last primary
 * @param waiver set while its primary may run without a write deadline
 */
@Withers
public record PersistedState(
        Epoch accepted,
        Optional<Assignment> assignment,
        Optional<LeaseHandle> lease,
        List<Outcome> outcomes,
        Optional<Duration> abstains,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<StorageReport> storage,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Waiver> waiver)
        implements PersistedStateBuilder.With {

    /** A new agent's. */
    public static final PersistedState NONE = new PersistedState(
            Epoch.NONE,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    private static final int MOST_OUTCOMES = 32;

    public PersistedState {
        outcomes = List.copyOf(outcomes);
    }

    public PersistedState accept(Assignment goal) {
        return with().accepted(goal.epoch()).assignment(Optional.of(goal)).build();
    }

    public PersistedState withLease(LeaseHandle handle) {
        return withLease(Optional.of(handle));
    }

    public PersistedState withoutLease() {
        return withLease(Optional.empty());
    }

    public PersistedState withOutcome(Outcome outcome) {
        var all = new ArrayList<>(outcomes);
        all.add(outcome);
        return withOutcomes(all.subList(Math.max(0, all.size() - MOST_OUTCOMES), all.size()));
    }

    /** The longest acknowledgement counts. */
    public PersistedState abstaining(Duration binds) {
        var longest = abstains.filter(before -> before.compareTo(binds) > 0).orElse(binds);
        return withAbstains(Optional.of(longest));
    }

    /** The same without a failsafe acknowledgement. */
    public PersistedState abstainingNoMore() {
        return withAbstains(Optional.empty());
    }

    public boolean hasDone(OperationId operation) {
        return outcomes.stream().anyMatch(outcome -> outcome.operation().equals(operation));
    }

    public Optional<Assignment.Hold> hold() {
        return assignment.flatMap(goal -> goal instanceof Assignment.Rest rest ? rest.hold() : Optional.empty());
    }

    public boolean isToLead() {
        return assignment.filter(goal -> goal instanceof Assignment.Lead).isPresent();
    }

    public StorageReport stored() {
        return storage.orElse(StorageReport.NONE);
    }

    /** What the journal says of the cluster's WAL, by the assignment. */
    public Optional<RecordedHistory> history() {
        return assignment.flatMap(goal -> switch (goal) {
            case Assignment.Lead lead -> lead.history();
            case Assignment.Follow follow -> follow.history();
            case Assignment.Detach _, Assignment.Rest _ -> Optional.empty();
        });
    }

    public PersistedState with(Optional<DiscardedWal> kept, List<Rebuild> rebuilds) {
        return with(kept, rebuilds, stored().lastLeader());
    }

    public PersistedState with(Optional<DiscardedWal> kept, List<Rebuild> rebuilds, Optional<LastLeader> lastLeader) {
        return withStorage(
                new StorageReport(Optional.empty(), kept, false, rebuilds, Optional.empty(), lastLeader).unlessEmpty());
    }
}
