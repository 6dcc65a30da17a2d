package io.matriarch.orchestrator.activity;

import io.matriarch.core.activity.ClientTrace;
import io.matriarch.core.activity.LockTree;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.inspection.Inspected;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.protocol.activity.Pool;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** One reading of a cluster's members, all at the same time. It blocks, each step for no longer than the {@link Inspector} may. */
final class ActivitySurvey {

    /** What to read beside the sessions, and whether their statements may be shown. */
    record Wanted(boolean statementTexts, boolean statements, boolean tables) {}

    private record Member(ClusterView cluster, InstanceSpec spec) {}

    private final Inspector inspector;
    private final Ticker ticker;
    private final ClusterView cluster;
    private final List<Member> members;
    private final List<Member> proxyHosts;
    private final List<NodeAddress> notAsked;
    private final Map<InstanceId, SequencedSet<String>> problems = new TreeMap<>();
    private final Map<InstanceId, List<Pool>> pools = new TreeMap<>();

    /** @param otherSite the cluster that passes clients on to this one, if the caller may see it */
    ActivitySurvey(Inspector inspector, Ticker ticker, ClusterView cluster, List<ClusterView> otherSite) {
        this.inspector = inspector;
        this.ticker = ticker;
        this.cluster = cluster;
        members = membersOf(cluster).toList();
        proxyHosts = Stream.concat(members.stream(), otherSite.stream().flatMap(ActivitySurvey::membersOf))
                .toList();
        notAsked = SitePair.of(cluster.state().settings())
                .filter(pair -> pair.forwards() && otherSite.isEmpty())
                .map(SitePair::hosts)
                .orElse(List.of());
    }

    private static Stream<Member> membersOf(ClusterView view) {
        return view.state().instances().values().stream()
                .sorted(Comparator.comparing(instance -> !view.state().isLedBy(instance.id())))
                .map(instance -> new Member(view, instance.spec()));
    }

    ActivityBody all(Wanted wanted) {
        var servers = sessions(members);
        var running = among(members, servers);
        var statements = ask(wanted.statements() ? running : List.of(), new Inspection.Statements());
        var primary = running.stream()
                .filter(member -> wanted.tables() && isPrimary(member))
                .toList();
        var tables = ask(primary, new Inspection.Tables());
        var bodies = new ArrayList<ActivityBody.Member>();
        for (var member : members) {
            var id = member.spec().id();
            var server = Optional.ofNullable(servers.get(id))
                    .map(activity -> wanted.statementTexts() ? activity : withoutStatements(activity));
            bodies.add(new ActivityBody.Member(
                    id.value(),
                    isPrimary(member),
                    server,
                    LockTree.of(server.map(ServerActivity::sessions).orElse(List.of())),
                    pools.getOrDefault(id, List.of()),
                    Optional.ofNullable(statements.get(id)).map(List::of),
                    Optional.ofNullable(tables.get(id)),
                    problemsOf(id)));
        }
        return new ActivityBody(cluster.state().name().value(), wanted.statementTexts(), bodies);
    }

    /** The sessions of one member; empty if it has {@link #problemsOf problems}. */
    Optional<ServerActivity> of(InstanceId id) {
        return Optional.ofNullable(sessions(members.stream()
                        .filter(member -> member.spec().id().equals(id))
                        .toList())
                .get(id));
    }

    List<String> problemsOf(InstanceId id) {
        return List.copyOf(problems.getOrDefault(id, new LinkedHashSet<>()));
    }

    /** A host that has failed once is not waited for again. */
    private Map<InstanceId, ServerActivity> sessions(List<Member> wanted) {
        var began = ticker.nanos();
        var before = ask(proxyHosts, new Inspection.Proxies());
        var servers = ask(among(wanted, before), new Inspection.Sessions());
        var window = Duration.ofNanos(ticker.nanos() - began);
        var after = ask(among(proxyHosts, before), new Inspection.Proxies());
        after.forEach((id, proxies) -> {
            pools.put(id, proxies.pools());
            proxies.problems().forEach(why -> note(id, why));
        });
        var hosts = proxyHosts.stream()
                .map(Member::spec)
                .map(host -> new ClientTrace.Host(
                        host.id(),
                        host.address(),
                        Optional.ofNullable(before.get(host.id())),
                        Optional.ofNullable(after.get(host.id()))))
                .toList();
        var trace = new ClientTrace(hosts, notAsked, window);
        for (var member : wanted) {
            servers.computeIfPresent(
                    member.spec().id(),
                    (id, activity) -> trace.addTo(
                            activity,
                            member.spec(),
                            cluster.state().settingsOf(id).port()));
        }
        return servers;
    }

    private <A> Map<InstanceId, A> ask(List<Member> asked, Inspection<A> inspection) {
        var pending = new TreeMap<InstanceId, CompletionStage<Inspected<A>>>();
        asked.forEach(member -> pending.put(
                member.spec().id(),
                inspector.ask(member.cluster(), member.spec().id(), inspection)));
        var answers = new TreeMap<InstanceId, A>();
        pending.forEach((id, stage) -> {
            switch (stage.toCompletableFuture().join()) {
                case Inspected.Answer<A>(var answer) -> answers.put(id, answer);
                case Inspected.Problem<A>(var why) -> note(id, why);
            }
        });
        return answers;
    }

    private void note(InstanceId id, String problem) {
        problems.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(problem);
    }

    private static List<Member> among(List<Member> all, Map<InstanceId, ?> answered) {
        return all.stream()
                .filter(member -> answered.containsKey(member.spec().id()))
                .toList();
    }

    private boolean isPrimary(Member member) {
        return cluster.state().isLedBy(member.spec().id());
    }

    private static ServerActivity withoutStatements(ServerActivity activity) {
        return activity.withSessions(activity.sessions().stream()
                .map(session -> session.withStatement(Optional.empty()))
                .toList());
    }
}
