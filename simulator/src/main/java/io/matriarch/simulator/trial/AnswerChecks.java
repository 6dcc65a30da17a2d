package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.runtime.JournalRow;
import java.util.List;
import java.util.Optional;

/** Checks that answers to commands agree with the journal, and that {@code list} shows the real lag. */
final class AnswerChecks {

    private AnswerChecks() {}

    /**
     * How {@code answer} differs from the journal.
     *
     * @param journal what is in there since {@code command} was given
     */
    static Optional<String> complaint(ClusterCommand command, CommandAnswer answer, List<JournalRow> journal) {
        return switch (answer) {
            case CommandAnswer.Accepted accepted ->
                accepted.events().stream()
                        .filter(told -> journal.stream()
                                .filter(persisted -> persisted.sequenceNumber() == told.sequence())
                                .noneMatch(persisted -> persisted.event().equals(told.event())))
                        .findFirst()
                        .map(told -> "%s was answered with an event that differs from the journal: %s"
                                .formatted(command, told));
            case CommandAnswer.Refused(var refusal) ->
                // Adding an existing instance is the caller's mistake, and is not journaled.
                command instanceof ClusterCommand.AddInstance
                                || journal.stream()
                                        .map(JournalRow::event)
                                        .anyMatch(event -> event instanceof CommandRefused told
                                                && told.command().equals(command.word())
                                                && told.code().equals(refusal.code())
                                                && told.reason().equals(refusal.sentence()))
                        ? Optional.empty()
                        : Optional.of("%s was refused, but the refusal is not in the journal: %s"
                                .formatted(command, refusal));
        };
    }

    /**
     * A complaint if {@code view} shows a lag of {@code standby} outside that range.
     *
     * @param leastBytes its lag at the primary's last report, at least
     * @param mostBytes its current lag
     */
    static Optional<String> complaint(ClusterView view, InstanceId standby, long leastBytes, long mostBytes) {
        return view.rows().stream()
                .filter(row -> row.instance().equals(standby))
                .filter(row -> row.lagBytes()
                        .filter(lag -> lag >= leastBytes && lag <= mostBytes)
                        .isEmpty())
                .findFirst()
                .map(row -> "%s lags by %d to %d bytes of WAL, but is listed as: %s"
                        .formatted(standby, leastBytes, mostBytes, row));
    }
}
