package io.matriarch.protocol.drain;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The clients of a server.
 *
 * @param transactions descriptions of open transactions, the oldest first: those that a drain waits for, or without one
 *     those that have run for over a second
 * @param progress of the last {@link DrainOrder}
 * @param targets by the suffix of each service, the members to which this host's HAProxy sends new sessions; absent if
 *     that is unknown
 * @param connected absent until the agent has asked its sidecars
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ClientsReport(
        List<String> transactions,
        Optional<Progress> progress,
        Optional<SortedMap<String, List<InstanceId>>> targets,
        Optional<Connected> connected) {
    public static final int MOST_NAMED = 10;

    public ClientsReport {
        transactions = List.copyOf(transactions);
    }

    public ClientsReport(List<String> transactions, Optional<Progress> progress) {
        this(transactions, progress, Optional.empty(), Optional.empty());
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // the component
    public ClientsReport routedTo(Optional<SortedMap<String, List<InstanceId>>> known) {
        return new ClientsReport(transactions, progress, known, connected);
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // the component
    public ClientsReport with(Optional<Connected> counted) {
        return new ClientsReport(transactions, progress, targets, counted);
    }

    /**
     * The clients of this host's sidecars.
     *
     * @param sessions those in session pooling that have a backend on this host
     * @param toPrimary all clients of the PgBouncer that leads to the primary
     * @param toMember all clients of the PgBouncer that leads to this member
     * @param outsiders addresses at the service ports that the access rules refuse; looked for only while that default waits
     */
    public record Connected(int sessions, int toPrimary, int toMember, List<String> outsiders) {
        public Connected {
            outsiders = List.copyOf(outsiders);
        }
    }

    /**
     * How far the order of that operation has come.
     *
     * @param lasted how long its drain took; absent until that is over
     */
    public record Progress(
            OperationId operation,
            Phase phase,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Duration> lasted) {

        public Progress(OperationId operation, Phase phase) {
            this(operation, phase, Optional.empty());
        }
    }

    /** The phases of both kinds of order. */
    public enum Phase {
        PREWARMING,
        /** Also after a failure or at the deadline, since a cold cache stops no switch. */
        PREWARMED,
        DRAINING,
        /** Clients are held, and their transactions have ended. */
        DRAINED,
        /** Transactions have outlasted the last try. */
        OVERDUE
    }

    public Optional<Phase> phaseOf(OperationId operation) {
        return progress.filter(own -> own.operation().equals(operation)).map(Progress::phase);
    }
}
