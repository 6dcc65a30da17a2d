package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.DiscardableWal;
import java.util.Optional;

/**
 * The parameter in which a server tells standby clusters which WAL was discarded. They can read it over the replication
 * connection. Its value is the server's timeline, then {@link DiscardableWal#text}.
 */
public final class DiscardedWalParameter {

    public static final String NAME = "matriarch.given_up";

    /** The value from a server's first start until its agent knows the decisions. */
    public static final String PENDING = "pending";

    private DiscardedWalParameter() {}

    public static String value(Timeline timeline, DiscardableWal discardable) {
        return timeline + " " + discardable.text();
    }

    /**
     * What {@code server} has published for the timeline that it is on.
     *
     * @param value empty if the server lacks the parameter: Matriarch does not run it, and it may discard any WAL that
     *     it has sent
     */
    public static Optional<DiscardableWal> read(String value, TimelineCompatibility.WalHistory server) {
        if (value.isEmpty()) {
            return Optional.of(DiscardableWal.everything(server.system()));
        }
        var prefix = server.history().current() + " ";
        return value.startsWith(prefix)
                ? DiscardableWal.parse(value.substring(prefix.length()))
                        .filter(discardable -> discardable.system().equals(server.system()))
                : Optional.empty();
    }

    /**
     * The timeline of {@code member}, if a decision has put it in the place of the one that {@code primary} is on. Nothing is published for the
     * timeline of an aborted promotion, or of one by hand. A member that has stayed with a former upstream relays that one's decisions, which
     * concern other timelines of the same numbers.
     */
    public static Optional<Timeline> successorOf(
            TimelineCompatibility.WalHistory primary, String value, TimelineCompatibility.WalHistory member) {
        var own = primary.history().current();
        return read(value, member)
                .filter(discardable -> discardable.system().equals(primary.system())
                        && discardable.withoutOpenRanges().from(own).isPresent()
                        && !hasAnotherOfThatNumber(member.history(), primary.history()))
                .map(_ -> member.history().current())
                .filter(timeline -> timeline.compareTo(own) > 0);
    }

    private static boolean hasAnotherOfThatNumber(TimelineHistory theirs, TimelineHistory ours) {
        var before = theirs.ancestors().stream()
                .takeWhile(ancestor -> !ancestor.timeline().equals(ours.current()))
                .toList();
        return before.size() < theirs.ancestors().size() && !before.equals(ours.ancestors());
    }
}
