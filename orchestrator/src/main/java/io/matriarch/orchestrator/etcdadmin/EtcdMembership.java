package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans how the members of a running etcd become those of the inventory's group. It starts from etcd's own list, so it continues after an
 * interruption.
 *
 * @param surveyed includes every host of the group at which no etcd answers
 * @param clients the endpoints that each cluster in this etcd declares, by its prefix
 */
public record EtcdMembership(
        List<Member> members, List<HostSpec> group, List<SurveyedHost> surveyed, Map<String, List<String>> clients) {

    /** @param clientUrl empty until it has started once */
    public record Member(
            String id, String name, String peerUrl, Optional<String> clientUrl, boolean learner, boolean healthy) {

        public String host() {
            return EtcdSurvey.host(peerUrl);
        }

        boolean isFromPrepare() {
            return name.isEmpty() || name.equals(EtcdPlanner.name(host()));
        }
    }

    public sealed interface Change {
        default String description() {
            return switch (this) {
                case Join join ->
                    "add the member %s as a learner, and promote it when it has caught up"
                            .formatted(join.host().name());
                case Remove(var member) -> "remove the member " + member.host();
            };
        }
    }

    /** @param starts false for a learner that runs already */
    public record Join(HostSpec host, boolean encrypted, boolean starts) implements Change {}

    public record Remove(Member member) implements Change {}

    public record Changes(List<Change> steps, List<Finding> findings) {

        public static final Changes NONE = new Changes(List.of(), List.of());

        public Stream<Join> starting() {
            return steps.stream()
                    .filter(Join.class::isInstance)
                    .map(Join.class::cast)
                    .filter(Join::starts);
        }
    }

    /** Dead members go first, because etcd adds none while one is down. Healthy ones go last. */
    Changes plan(boolean mayRemove) {
        var findings = new ArrayList<Finding>();
        var undeclared = members.stream()
                .filter(member -> group.stream().noneMatch(host -> host.name().equals(member.host())))
                .toList();
        if (!mayRemove) {
            undeclared.forEach(member -> findings.add(HostFindings.warning(
                    "etcd",
                    "members",
                    "the member %s is not in the group etcd".formatted(member.host()),
                    "to remove it, run prepare with --remove-etcd-members")));
        }
        var leaving = members.stream()
                .filter(member -> hasLostItsData(member) || (mayRemove && undeclared.contains(member)))
                .toList();
        var staying =
                members.stream().filter(member -> !leaving.contains(member)).toList();
        var encrypted = members.getFirst().peerUrl().startsWith("https:");
        var steps = new ArrayList<Change>();
        leaving.stream().filter(member -> !votes(member)).map(Remove::new).forEach(steps::add);
        for (var host : group) {
            at(host, staying)
                    .filter(member -> member.learner() || member.clientUrl().isEmpty())
                    .ifPresent(member -> steps.add(new Join(host, encrypted, !member.healthy())));
        }
        for (var host : group) {
            if (at(host, staying).isEmpty()) {
                obstacle(host).ifPresent(findings::add);
                steps.add(new Join(host, encrypted, true));
            }
        }
        leaving.stream().filter(EtcdMembership::votes).map(Remove::new).forEach(steps::add);
        firstUnsafeStep(steps).ifPresent(findings::add);
        return new Changes(steps, findings);
    }

    private boolean hasLostItsData(Member member) {
        return !member.healthy() && member.clientUrl().isPresent() && isEmpty(member.host());
    }

    private Optional<Finding> obstacle(HostSpec host) {
        return isEmpty(host.name())
                ? Optional.empty()
                : Optional.of(HostFindings.error(
                        host.name(),
                        "etcd",
                        "the host has an etcd, or the data of one, and is no member of the group's; it is left alone",
                        "if it is unused, stop it and move its data away (%s for a former member)"
                                .formatted(EtcdPlanner.DATA_DIRECTORY)));
    }

    /** The first step that etcd would refuse, or after which it or a cluster would be unavailable. */
    private Optional<Finding> firstUnsafeStep(List<Change> steps) {
        var now = new ArrayList<>(members);
        for (var step : steps) {
            switch (step) {
                case Join(var host, var _, var _) -> {
                    var others = now.stream()
                            .filter(member -> !votes(member))
                            .map(Member::host)
                            .toList();
                    if (at(host, now).isEmpty() && !others.isEmpty()) {
                        return refuse(
                                "cannot add %s while these members are down or learners: %s"
                                        .formatted(host.name(), String.join(", ", others)),
                                "start them, or take them out of the group and use --remove-etcd-members");
                    }
                    at(host, now).ifPresent(now::remove);
                    now.add(new Member("", "", EtcdPlanner.peerUrl(host, false), Optional.empty(), false, true));
                }
                case Remove(var member) -> {
                    now.remove(member);
                    var refusal = whyNeeded(member, now);
                    if (refusal.isPresent()) {
                        return refusal;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> whyNeeded(Member member, List<Member> others) {
        var voters = others.stream().filter(other -> !other.learner()).count();
        var healthy =
                others.stream().filter(EtcdMembership::votes).map(Member::host).toList();
        if (healthy.size() <= voters / 2) {
            return refuse(
                    "without %s etcd would lose its quorum: %d of %d members would be healthy"
                            .formatted(member.host(), healthy.size(), voters),
                    "first start or replace the members that are down");
        }
        return clients.entrySet().stream()
                .filter(client -> {
                    var known = client.getValue().stream().map(EtcdSurvey::host).toList();
                    return votes(member) && known.contains(member.host()) && Collections.disjoint(known, healthy);
                })
                .findFirst()
                .flatMap(client -> refuse(
                        "%s is the last healthy member that the cluster at %s knows"
                                .formatted(member.host(), client.getKey()),
                        "first run prepare without --remove-etcd-members, and apply that cluster's inventory"));
    }

    private static Optional<Finding> refuse(String message, String remedy) {
        return Optional.of(HostFindings.error("etcd", "members", message, remedy));
    }

    static boolean votes(Member member) {
        return member.healthy() && !member.learner();
    }

    static Optional<Member> at(HostSpec host, List<Member> members) {
        return members.stream()
                .filter(member -> member.host().equals(host.name()))
                .findFirst();
    }

    private boolean isEmpty(String address) {
        return surveyed.stream()
                .filter(host ->
                        host.name().equals(address) && host.spec().etcd().isPresent())
                .map(SurveyedHost::facts)
                .anyMatch(facts -> !facts.has("etcd", "data") && !facts.has("etcd", "other"));
    }
}
