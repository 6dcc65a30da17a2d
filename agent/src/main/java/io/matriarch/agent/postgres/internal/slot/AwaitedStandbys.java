package io.matriarch.agent.postgres.internal.slot;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.failover.Timings;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The standbys that consumers wait for in async mode, which records no set. They are those that could be promoted, less each that has not
 * kept up for as long as a lease lasts. So a primary that is cut off is fenced before its consumers go on.
 *
 * @param behindSince for each candidate that does not keep up, since when, in nanoseconds
 * @param lastEnd the end of the primary's WAL at the poll before
 */
record AwaitedStandbys(List<InstanceId> awaited, Map<InstanceId, Long> behindSince, Lsn lastEnd) {

    static final AwaitedStandbys NONE = new AwaitedStandbys(List.of(), Map.of(), Lsn.ZERO);

    AwaitedStandbys after(SlotPoll poll, ServerSettings settings, long nanos) {
        if (settings.cluster().rpoBytes() == 0 || poll.logical().isEmpty()) {
            return NONE;
        }
        var patience = Timings.of(settings.cluster()).lease().ttl().toNanos();
        var next = new ArrayList<InstanceId>();
        var behind = new TreeMap<InstanceId, Long>();
        for (var member : candidates(settings)) {
            if (poll.isPrimary() && !keepsUp(member, poll)) {
                behind.put(member, behindSince.getOrDefault(member, nanos));
            }
            if (nanos - behind.getOrDefault(member, nanos) < patience) {
                next.add(member);
            }
        }
        return new AwaitedStandbys(next, behind, poll.end());
    }

    private boolean keepsUp(InstanceId member, SlotPoll poll) {
        return poll.slots().stream()
                .anyMatch(slot -> slot.name().equals(member.slotName())
                        && slot.session().isPresent()
                        && slot.position().isAtLeast(lastEnd));
    }

    private static List<InstanceId> candidates(ServerSettings settings) {
        return settings.members().stream()
                .filter(member -> member.mayLead()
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
