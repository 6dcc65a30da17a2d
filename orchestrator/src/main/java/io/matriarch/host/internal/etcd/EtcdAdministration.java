package io.matriarch.host.internal.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.host.internal.etcd.EtcdMembership.Member;
import io.matriarch.host.internal.survey.Findings;
import io.matriarch.host.internal.survey.HostSpec;
import io.matriarch.host.internal.survey.Parallel;
import io.matriarch.host.internal.survey.Step;
import io.matriarch.host.internal.survey.SurveyedHost;
import io.matriarch.lease.DeciderKeys;
import io.matriarch.lease.LeaderKeys;
import io.matriarch.lease.internal.Residence;
import io.matriarch.runtime.Sleeper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads and changes the members of an etcd through its JSON gateway. Each change may be repeated.
 *
 * @param urls of the group's hosts that answer
 */
public record EtcdAdministration(List<String> urls, EtcdProbe probe, InstantSource clock, Sleeper sleeper) {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final String STATE_KEY = "decider/base";

    /** Nothing unless {@code prepare} has set this etcd up, and it has a quorum. */
    public EtcdMembership.Changes plan(List<HostSpec> group, List<SurveyedHost> surveyed, boolean mayRemove) {
        var why = "prepare has not set this etcd up";
        try {
            var listed = list();
            if (listed.stream().allMatch(Member::isFromPrepare)) {
                var members = Parallel.map(listed, this::withHealth);
                if (members.stream().anyMatch(EtcdMembership::votes)) {
                    return new EtcdMembership(members, group, surveyed, mayRemove ? clients() : Map.of())
                            .plan(mayRemove);
                }
                why = "it has no quorum";
            }
        } catch (IOException failed) {
            why = String.valueOf(failed.getMessage());
        }
        return mayRemove
                ? new EtcdMembership.Changes(
                        List.of(),
                        List.of(Findings.error(
                                "etcd", "members", "cannot change etcd's members: " + why, "see docs/etcd.md")))
                : EtcdMembership.Changes.NONE;
    }

    /** Without their health. */
    List<Member> list() throws IOException {
        var members = new ArrayList<Member>();
        for (var member : post("/v3/cluster/member/list", Map.of()).path("members")) {
            members.add(new Member(
                    member.path("ID").asText(),
                    member.path("name").asText(),
                    member.path("peerURLs").path(0).asText(),
                    Optional.ofNullable(member.path("clientURLs").path(0).textValue()),
                    member.path("isLearner").asBoolean(),
                    false));
        }
        return members;
    }

    private Member withHealth(Member member) {
        var healthy = member.clientUrl()
                .filter(url ->
                        probe.status(url, List.of()) instanceof EtcdStatus.Answering status && status.hasLeader());
        return new Member(
                member.id(),
                member.name(),
                member.peerUrl(),
                member.clientUrl(),
                member.learner(),
                healthy.isPresent());
    }

    /** From the state that each cluster keeps in etcd, so those of other inventories count too. */
    private Map<String, List<String>> clients() throws IOException {
        var clients = new TreeMap<String, List<String>>();
        for (var found : post("/v3/kv/range", Map.of("key", encoded("/"), "range_end", encoded("0"), "keys_only", true))
                .path("kvs")) {
            var key = decoded(found.path("key"));
            if (key.endsWith("/" + STATE_KEY)) {
                var keys = new LeaderKeys(key.substring(0, key.length() - STATE_KEY.length()));
                if (Residence.parse(value(keys.epoch())) instanceof Residence.Active) {
                    DeciderKeys.parseBase(value(key))
                            .ifPresent(base -> clients.put(
                                    keys.prefix(), base.state().settings().etcdEndpoints()));
                }
            }
        }
        return clients;
    }

    /** Returns the steps that start it. A learner does not count for the quorum, so one that never starts does no harm. */
    public List<Step> addLearner(EtcdMembership.Join join) throws IOException, InterruptedException {
        var members = until(
                now -> EtcdMembership.at(join.host(), now).isPresent(),
                "add",
                _ -> Map.of(
                        "peerURLs", List.of(EtcdPlanner.peerUrl(join.host(), join.encrypted())), "isLearner", true));
        return join.starts() ? EtcdPlanner.join(join.host(), members, join.encrypted()) : List.of();
    }

    public void promote(HostSpec host) throws IOException, InterruptedException {
        until(
                now -> EtcdMembership.at(host, now)
                        .filter(member -> !member.learner())
                        .isPresent(),
                "promote",
                now -> Map.of("ID", EtcdMembership.at(host, now).map(Member::id).orElse("0")));
    }

    public void remove(Member member) throws IOException, InterruptedException {
        var successor = list().stream()
                .filter(other ->
                        !other.learner() && urls.stream().map(EtcdSurvey::host).anyMatch(other.host()::equals))
                .findFirst();
        if (EtcdMembership.votes(member) && successor.isPresent()) {
            // Spares an election. A member that is not etcd's leader answers with an error.
            probe.member(member.clientUrl().orElseThrow())
                    .post(
                            "/v3/maintenance/transfer-leadership",
                            Map.of("targetID", successor.get().id()));
        }
        until(
                now -> now.stream().noneMatch(other -> other.id().equals(member.id())),
                "remove",
                _ -> Map.of("ID", member.id()));
    }

    /** etcd refuses changes for 5 s after a member has connected, and a promotion until the learner has caught up. */
    private List<Member> until(Predicate<List<Member>> done, String action, Function<List<Member>, Object> request)
            throws IOException, InterruptedException {
        var deadline = clock.instant().plus(TIMEOUT);
        var last = "";
        while (clock.instant().isBefore(deadline)) {
            try {
                var members = list();
                if (done.test(members)) {
                    return members;
                }
                post("/v3/cluster/member/" + action, request.apply(members));
            } catch (IOException refused) {
                last = String.valueOf(refused.getMessage());
                sleeper.sleep(RETRY);
            }
        }
        throw new IOException("timed out after %d s: %s".formatted(TIMEOUT.toSeconds(), last));
    }

    private String value(String key) throws IOException {
        return decoded(post("/v3/kv/range", Map.of("key", encoded(key)))
                .path("kvs")
                .path(0)
                .path("value"));
    }

    private JsonNode post(String path, Object request) throws IOException {
        var failures = new LinkedHashSet<String>();
        for (var url : urls) {
            try {
                var answer = probe.member(url).post(path, request);
                if (answer.status() == 200) {
                    return answer.json();
                }
                failures.add(EtcdProbe.error(answer));
            } catch (IOException unreachable) {
                failures.add(url + ": " + unreachable.getMessage());
            }
        }
        throw new IOException(urls.isEmpty() ? "no member of the group answers" : String.join("; ", failures));
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decoded(JsonNode bytes) {
        return new String(Base64.getDecoder().decode(bytes.asText()), StandardCharsets.UTF_8);
    }
}
