package io.matriarch.protocol.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.host.MemberStatus;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An instance as the other members have to know it, for slots, pg_hba.conf, connections and load balancing.
 *
 * @param declared its declared role, which does not say whether it is the primary now
 * @param incarnation how many members of its name were removed before it; absent for none
 */
@Withers
public record Member(
        InstanceId instance,
        NodeAddress address,
        Optional<DeclaredRole> declared,
        Optional<InstanceTags> tags,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<MemberStatus> status,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> rebootsSoon,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> incarnation)
        implements MemberBuilder.With {

    /** A member of which only the address is known. */
    public Member(InstanceId instance, NodeAddress address) {
        this(
                instance,
                address,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Its Patroni tags. */
    public PatroniTags patroni() {
        return tags.flatMap(InstanceTags::patroni).orElse(PatroniTags.NONE);
    }

    /** Its replay delay; empty if it has none. */
    public Optional<Duration> delay() {
        return declared.flatMap(role -> role.delay(tags.orElse(InstanceTags.NONE)));
    }

    /** Whether its declared role permits a promotion. */
    public boolean mayBePromoted() {
        return declared.orElse(DeclaredRole.REPLICA).mayBePromoted();
    }

    /** The replay delay of that instance: its own, or that of the whole standby cluster. */
    public static Optional<Duration> delay(InstanceId instance, List<Member> members, ClusterSettings cluster) {
        return of(instance, members)
                .flatMap(Member::delay)
                .or(() -> cluster.databaseSettings().upstream().flatMap(UpstreamSpec::delay));
    }

    /** Whether that instance replays WAL from the archive only. */
    public static boolean isNostream(InstanceId instance, List<Member> members) {
        return of(instance, members)
                .filter(member -> member.patroni().nostream())
                .isPresent();
    }

    /** That instance among {@code members}. */
    public static Optional<Member> of(InstanceId instance, List<Member> members) {
        // A loop, because agents call this at every health check.
        for (var member : members) {
            if (member.instance().equals(instance)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public static Member of(InstanceSpec spec) {
        return new Member(spec.id(), spec.address())
                .with()
                .declared(Optional.of(spec.role()))
                .tags(spec.tags())
                .build();
    }

    public Member with(Optional<MemberStatus> other, boolean reboots) {
        return with().status(other)
                .rebootsSoon(Optional.of(true).filter(_ -> reboots))
                .build();
    }

    /** The same with the tag {@code nostream}. */
    public Member asNostream() {
        var own = tags.orElse(InstanceTags.NONE);
        return withTags(Optional.of(new InstanceTags(
                own.offlineQuery(), own.weight(), Optional.of(patroni().asNostream()), own.delay(), own.zone())));
    }

    /** The same in that incarnation. */
    public Member withIncarnation(long number) {
        return withIncarnation(Optional.of(number).filter(_ -> number > 0));
    }

    /** Of the instance that has this configuration. */
    public static Optional<MemberStatus> statusIn(AgentConfig config) {
        return of(config.instance(), config.members()).flatMap(Member::status);
    }
}
