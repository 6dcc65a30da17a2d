package io.matriarch.http.internal.backup;

import io.matriarch.http.internal.route.Bounded;
import io.matriarch.inventory.DeclaredCluster;
import io.matriarch.inventory.Inventory;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.repository.internal.RepositoryCheck;
import io.matriarch.repository.internal.RepositoryHosts;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Runs the {@link RepositoryCheck}s of one {@code apply}, within the time of a request. */
public record RepositoryProbes(RepositoryHosts hosts, InstantSource clock) {

    private static final int AT_ONCE = 32;

    /** No probe is begun after this. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Duration LIMIT_FOR_DEFAULTS = Duration.ofSeconds(10);

    /** @param rank among those of its cluster: every cluster gets its first host before any gets its second */
    private record Ranked(int rank, RepositoryCheck.Probe probe) {}

    /**
     * The clusters that are about to get the default retention, although their hosts have more backups than it keeps. The journal does not know
     * those if it is empty, or if the repository was out of use.
     *
     * @param after the clusters up to this name are applied already
     */
    public CompletionStage<Set<ClusterName>> expiringByDefault(
            Inventory declared, Map<ClusterName, ClusterState> current, String after) {
        var usual = declared.withDefaults(current);
        var lifted = declared.withDefaults(current, declared.clusters().keySet());
        var checks = usual.clusters().values().stream()
                .filter(cluster -> cluster.spec().name().value().compareTo(after) > 0)
                .filter(cluster -> !backups(cluster)
                        .equals(lifted.cluster(cluster.spec().name()).flatMap(RepositoryProbes::backups)))
                .map(cluster -> new RepositoryCheck(
                        cluster.spec(),
                        backups(cluster).orElseThrow(),
                        cluster.backupSecrets(),
                        Optional.ofNullable(current.get(cluster.spec().name()))
                                .filter(state -> state.lifecycle() == Lifecycle.MANAGED),
                        List.of()))
                .toList();
        return run(declared.file(), checks, false, LIMIT_FOR_DEFAULTS)
                .thenApply(verdicts -> verdicts.entrySet().stream()
                        .filter(verdict -> verdict.getValue().exceedsDefault())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    public static Optional<BackupSpec> backups(DeclaredCluster cluster) {
        return cluster.spec().settings().around().backups();
    }

    public CompletionStage<SortedMap<ClusterName, RepositoryCheck.Verdict>> run(
            String file, List<RepositoryCheck> checks, boolean writes) {
        return run(file, checks, writes, LIMIT);
    }

    private CompletionStage<SortedMap<ClusterName, RepositoryCheck.Verdict>> run(
            String file, List<RepositoryCheck> checks, boolean writes, Duration limit) {
        var queue = new ArrayList<Ranked>();
        for (var check : checks) {
            var first = queue.size();
            check.probes().forEach(probe -> queue.add(new Ranked(queue.size() - first, probe)));
        }
        queue.sort(Comparator.comparingInt(Ranked::rank));
        var until = clock.instant().plus(limit);
        return Bounded.map(queue, AT_ONCE, next -> run(next.probe(), writes, until))
                .thenApply(results -> {
                    var byCluster = results.stream()
                            .collect(Collectors.groupingBy(
                                    result -> result.probe().host().instance().cluster()));
                    var verdicts = new TreeMap<ClusterName, RepositoryCheck.Verdict>();
                    for (var check : checks) {
                        var name = check.declared().name();
                        verdicts.put(name, check.judge(file, byCluster.getOrDefault(name, List.of()), clock.instant()));
                    }
                    return verdicts;
                });
    }

    private CompletionStage<RepositoryCheck.Result> run(RepositoryCheck.Probe probe, boolean writes, Instant until) {
        CompletionStage<RepositoryHosts.Reply> reply = clock.instant().isBefore(until)
                ? hosts.probe(probe.host(), probe.configuration(), writes && probe.mayWrite())
                : CompletableFuture.completedStage(new RepositoryHosts.Reply.Unreachable(
                        "the other hosts took %d s; apply fewer clusters at once".formatted(LIMIT.toSeconds())));
        return reply.thenApply(answer -> new RepositoryCheck.Result(probe, answer));
    }
}
