package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which server retains WAL for a member, also while that is down: the one that it is to stream from. That is the
 * primary, or the member's {@code replicatefrom} as long as that streams itself. No other server does, because WAL that
 * is never requested would fill its disk.
 */
public final class WalRetainers {

    private WalRetainers() {}

    /**
     * Whether {@code self} retains WAL for {@code other}.
     *
     * @param primary whether {@code self} accepts writes
     * @param streams whether a member streams from {@code self} now
     */
    public static boolean retainsFor(
            Member other, InstanceId self, List<Member> members, boolean primary, Predicate<InstanceId> streams) {
        return cascadingUpstream(other, members)
                .map(between -> between.equals(self) || (primary && !streams.test(between)))
                .orElse(primary);
    }

    /** Whether any member is declared to stream from another standby. */
    public static boolean hasCascading(List<Member> members) {
        // A loop, not a stream: agents call this at every health check.
        for (var member : members) {
            if (member.patroni().replicatefrom().isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the WAL that a primary retains may depend on whether that application name streams from it. False only
     * for a member that has no part in cascading replication.
     */
    public static boolean dependsOn(String applicationName, List<Member> members) {
        return members.stream()
                .filter(member -> StandbyName.isOf(member.instance(), applicationName))
                .noneMatch(member -> cascadingUpstream(member, members).isEmpty()
                        && !isCascadingUpstream(member.instance(), members));
    }

    private static boolean isCascadingUpstream(InstanceId instance, List<Member> members) {
        return members.stream()
                .anyMatch(other -> cascadingUpstream(other, members)
                        .filter(instance::equals)
                        .isPresent());
    }

    /** A delayed standby would pass WAL on late, so it is never an upstream. */
    private static Optional<InstanceId> cascadingUpstream(Member member, List<Member> members) {
        return member.patroni()
                .replicatefrom()
                .filter(between -> !between.equals(member.instance()))
                .flatMap(between -> Member.of(between, members))
                .filter(between -> between.delay().isEmpty())
                .map(Member::instance);
    }
}
