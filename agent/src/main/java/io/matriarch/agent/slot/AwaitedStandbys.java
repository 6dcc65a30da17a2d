package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.member.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the standbys that delay logical consumers for too long. In async mode the limit is the lease's TTL, so that an
 * isolated primary is fenced before its consumers go on.
 *
 * @param behindSince for each member that does not keep up, since when, in nanoseconds
 * @param lastEnd the end of the primary's WAL at the poll before
 */
record AwaitedStandbys(ConsumerHold hold, Map<InstanceId, Long> behindSince, Lsn lastEnd) {

    static final AwaitedStandbys NONE = new AwaitedStandbys(ConsumerHold.NONE, Map.of(), Lsn.ZERO);

    private static final Duration IN_QUORUM_MODE = Duration.ofSeconds(3);

    AwaitedStandbys after(SlotPoll poll, ServerSettings settings, long nanos) {
        if (poll.logical().isEmpty()) {
            return NONE;
        }
        var isQuorum = settings.cluster().rpoBytes() == 0;
        var timeout = isQuorum
                ? IN_QUORUM_MODE
                : Timings.of(settings.cluster()).lease().ttl();
        var behind = new TreeMap<InstanceId, Long>();
        settings.members().stream()
                .map(Member::instance)
                .filter(member -> poll.isPrimary() && !isCaughtUp(member, poll))
                .forEach(member -> behind.put(member, behindSince.getOrDefault(member, nanos)));
        var lagging = behind.entrySet().stream()
                .filter(member -> nanos - member.getValue() >= timeout.toNanos())
                .map(Map.Entry::getKey)
                .toList();
        return new AwaitedStandbys(
                new ConsumerHold(isQuorum ? List.of() : candidates(settings), lagging), behind, poll.end());
    }

    private boolean isCaughtUp(InstanceId member, SlotPoll poll) {
        return poll.slots().stream()
                .anyMatch(slot -> slot.name().equals(member.slotName())
                        && slot.session().isPresent()
                        && slot.position().isAtLeast(lastEnd));
    }

    private static List<InstanceId> candidates(ServerSettings settings) {
        return settings.members().stream()
                .filter(member -> member.mayBePromoted()
                        && member.delay().isEmpty()
                        && !member.patroni().nofailover()
                        && !member.patroni().nostream()
                        && member.patroni()
                                .replicatefrom()
                                .filter(relay -> !relay.equals(settings.instance()))
                                .isEmpty())
                .map(Member::instance)
                .filter(id -> !id.equals(settings.instance()))
                .toList();
    }
}
