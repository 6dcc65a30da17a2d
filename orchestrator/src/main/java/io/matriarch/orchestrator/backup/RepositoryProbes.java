package io.matriarch.orchestrator.backup;

import io.matriarch.orchestrator.route.BoundedRequests;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    /** @param rank the host's position in its cluster: every cluster's first host is probed before any second host */
    private record Ranked(int rank, RepositoryCheck.Probe probe) {}

    public static Optional<BackupSpec> backups(DeclaredCluster cluster) {
        return cluster.spec().settings().sidecars().backups();
    }

    /** @param areDefaults whether all checks are of new clusters' default repositories; these are given less time */
    public CompletionStage<SortedMap<ClusterName, RepositoryCheck.Verdict>> run(
            String file, List<RepositoryCheck> checks, boolean writes, boolean areDefaults) {
        var queue = new ArrayList<Ranked>();
        for (var check : checks) {
            var first = queue.size();
            check.probes().forEach(probe -> queue.add(new Ranked(queue.size() - first, probe)));
        }
        queue.sort(Comparator.comparingInt(Ranked::rank));
        var until = clock.instant().plus(areDefaults ? LIMIT_FOR_DEFAULTS : LIMIT);
        return BoundedRequests.map(queue, AT_ONCE, next -> run(next.probe(), writes, until))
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
                ? hosts.probe(probe.host(), probe.configuration(), probe.stanza(), writes && probe.mayWrite())
                : CompletableFuture.completedStage(new RepositoryHosts.Reply.Unreachable(
                        "the other hosts took %d s; apply fewer clusters at once".formatted(LIMIT.toSeconds())));
        return reply.thenApply(answer -> new RepositoryCheck.Result(probe, answer));
    }
}
