package io.matriarch.orchestrator.apply;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSpec;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The commands of one {@code apply}. A standby cluster waits for the decision of its upstream, whose passwords it takes. */
final class ApplyCommands {

    private final Map<ClusterName, DeclaredCluster> clusters;
    private final Map<NodeAddress, ClusterName> owners;
    private final Map<ClusterName, DriftReport> drifts;
    private final DeclaredSecrets secrets;
    private final ClusterGateway gateway;
    private final Call call;
    private final EtcdPlan etcd;
    private final AsyncJournal journal;
    private final Map<ClusterName, CompletionStage<CommandAnswer>> answers = new TreeMap<>();
    private final Set<ClusterName> begun = new TreeSet<>();

    /** @param owners which cluster each host belongs to */
    ApplyCommands(
            Map<ClusterName, DeclaredCluster> clusters,
            Map<NodeAddress, ClusterName> owners,
            Map<ClusterName, DriftReport> drifts,
            DeclaredSecrets secrets,
            ClusterGateway gateway,
            Call call,
            EtcdPlan etcd,
            AsyncJournal journal) {
        this.clusters = clusters;
        this.owners = owners;
        this.drifts = drifts;
        this.secrets = secrets;
        this.gateway = gateway;
        this.call = call;
        this.etcd = etcd;
        this.journal = journal;
    }

    /** Sends the cluster's command, unless it was sent already. */
    synchronized CompletionStage<CommandAnswer> send(DeclaredCluster declared) {
        var chain = new ArrayDeque<DeclaredCluster>();
        for (var next = Optional.of(declared);
                next.isPresent() && begun.add(next.get().spec().name());
                next = upstream(next.get()).map(clusters::get)) {
            chain.push(next.get());
        }
        chain.forEach(cluster -> answers.put(cluster.spec().name(), afterUpstream(cluster)));
        return Objects.requireNonNull(answers.get(declared.spec().name()));
    }

    private CompletionStage<CommandAnswer> afterUpstream(DeclaredCluster declared) {
        var upstream = upstream(declared);
        var decision = upstream.map(answers::get);
        if (decision.isEmpty()) {
            return propose(declared);
        }
        var refusal = new Refusal.NotReady(
                declared.spec().name(), "its upstream %s was not created".formatted(upstream.orElseThrow()));
        return decision.get()
                .thenCompose(answer -> exists(upstream.orElseThrow(), answer))
                .thenCompose(exists -> exists
                        ? propose(declared)
                        : CompletableFuture.completedStage(new CommandAnswer.Refused(refusal)));
    }

    private CompletionStage<Boolean> exists(ClusterName cluster, CommandAnswer answer) {
        return answer instanceof CommandAnswer.Accepted
                ? CompletableFuture.completedStage(true)
                : gateway.view(cluster).thenApply(Optional::isPresent);
    }

    private CompletionStage<CommandAnswer> propose(DeclaredCluster declared) {
        return secrets.propose(
                new DeclaredSecrets.Sources(declared, upstream(declared), Map.of()),
                spec -> etcd.apply(withFindings(spec), gateway, call, journal));
    }

    private ClusterSpec withFindings(ClusterSpec spec) {
        var drift = drifts.get(spec.name());
        return drift == null ? spec : spec.with(drift.findings());
    }

    private Optional<ClusterName> upstream(DeclaredCluster declared) {
        return declared.spec().settings().databaseSettings().upstream().map(upstream -> owners.get(upstream.address()));
    }
}
