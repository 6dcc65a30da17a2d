package io.matriarch.core.service;

import io.matriarch.core.service.ServiceMembers.Participant;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.sidecar.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Where a service routes to, by what is known of its members. Its health checks find the same a moment later. */
public final class Routing {

    private Routing() {}

    /**
     * The members that new connections go to.
     *
     * @param leader the primary, if it accepts writes
     * @param isHealthy whether a member serves reads: it is the primary, or it streams
     * @param isSynchronous whether a member is a synchronous standby
     */
    public static List<InstanceId> of(
            ServiceSpec service,
            List<Member> members,
            Optional<InstanceId> leader,
            Predicate<InstanceId> isHealthy,
            Predicate<InstanceId> isSynchronous) {
        var passing = ServiceMembers.of(service, members, leader).stream()
                .filter(participant -> isHealthy.test(participant.member().instance()))
                .filter(participant -> passes(
                        service,
                        participant.member(),
                        leader.filter(participant.member().instance()::equals).isPresent(),
                        isSynchronous.test(participant.member().instance())))
                .toList();
        var first =
                passing.stream().filter(participant -> !participant.backup()).toList();
        // HAProxy uses one backup server at a time.
        return (first.isEmpty() ? passing.stream().limit(1).toList() : first)
                .stream().map(Participant::member).map(Member::instance).toList();
    }

    /** Whether a healthy member passes the service's check. */
    private static boolean passes(ServiceSpec service, Member member, boolean leads, boolean synchronous) {
        var replica =
                !leads && !member.patroni().noloadbalance() && member.status().isEmpty();
        var path = service.check().replaceFirst("[?].*", "");
        return switch (path) {
            case String asking when ServiceMembers.PRIMARY_CHECKS.contains(asking) -> leads;
            case "/replica" -> replica;
            case "/sync", "/synchronous", "/quorum" -> replica && synchronous;
            case "/async", "/asynchronous" -> replica && !synchronous;
            case "/read-only" -> leads || replica;
            case "/read-only-sync", "/read-only-synchronous", "/read-only-quorum" -> leads || (replica && synchronous);
            default -> true;
        };
    }
}
