package io.matriarch.simulator.trial;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.CommandRefused;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.runtime.Persisted;
import java.util.List;
import java.util.Optional;

/** Whether an operator is told what is so: in the journal are the events of which he hears, and the refusal that he gets; and {@code list} says who is behind. */
final class Answers {

    private Answers() {}

    /**
     * What of {@code answer} is not what the journal says.
     *
     * @param journal what is in there since {@code command} was given
     */
    static Optional<String> complaint(ClusterCommand command, CommandAnswer answer, List<Persisted> journal) {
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
                // That somebody is there already is a slip of whoever asks.
                command instanceof ClusterCommand.AddInstance
                                || journal.stream()
                                        .map(Persisted::event)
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
     * What {@code view} says otherwise of how far {@code standby} is behind.
     *
     * @param leastBytes what it lacked for certain when the leader last said how much WAL it has
     * @param mostBytes what it lacks by now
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
