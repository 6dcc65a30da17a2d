package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Who keeps WAL for a member also while that is away: whoever is to ship it to that one. It is the leader, or where a member is declared to
 * stream from another ({@code replicatefrom}) that other, as long as it streams itself. Nobody else does: what nobody asks for would be
 * kept until it fills the disk.
 */
public final class WalKeeping {

    private WalKeeping() {}

    /**
     * Whether {@code self} keeps it for {@code other}.
     *
     * @param primary whether {@code self} accepts writes
     * @param streams who streams from {@code self} now
     */
    public static boolean isFor(
            Member other, InstanceId self, List<Member> members, boolean primary, Predicate<InstanceId> streams) {
        return relay(other, members)
                .map(between -> between.equals(self) || (primary && !streams.test(between)))
                .orElse(primary);
    }

    /** Whether some member is declared to stream from another than the leader. */
    public static boolean isDivided(List<Member> members) {
        // A loop: agents ask at each look.
        for (var member : members) {
            if (member.patroni().replicatefrom().isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether it may matter for whom a leader keeps WAL that somebody begins or ceases to stream from it under that name: always, but for a
     * member that streams from nobody else, and from whom nobody does.
     */
    public static boolean dependsOn(String applicationName, List<Member> members) {
        return members.stream()
                .filter(member -> StandbyName.isOf(member.instance(), applicationName))
                .noneMatch(member -> relay(member, members).isEmpty() && !isRelay(member.instance(), members));
    }

    private static boolean isRelay(InstanceId instance, List<Member> members) {
        return members.stream()
                .anyMatch(
                        other -> relay(other, members).filter(instance::equals).isPresent());
    }

    /** One that applies WAL late would pass it on late, so nobody streams from that. */
    private static Optional<InstanceId> relay(Member member, List<Member> members) {
        return member.patroni()
                .replicatefrom()
                .filter(between -> !between.equals(member.instance()))
                .flatMap(between -> Member.of(between, members))
                .filter(between -> between.delay().isEmpty())
                .map(Member::instance);
    }
}
