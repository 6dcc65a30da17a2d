package io.matriarch.orchestrator.testing;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.EventLog.StateAt;
import io.matriarch.persistence.journal.OrchestratorRegistry.Entry;
import io.matriarch.persistence.projection.EventFeed;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Clusters in memory: their journals, their rows, and answers to commands as a test lays them down. */
public final class FakeClusters implements ClusterGateway, EventLog, EventFeed {

    /** What a command finds. */
    @FunctionalInterface
    public interface Reaction {
        CompletionStage<CommandAnswer> to(ClusterName cluster, ClusterCommand command);
    }

    private final Map<ClusterName, List<ClusterEvent>> journals = new TreeMap<>();
    private final Map<ClusterName, List<ClusterView.Row>> rows = new TreeMap<>();
    private final List<CommandRequest> requests = Collections.synchronizedList(new ArrayList<>());
    private final Map<InstanceId, BackupCatalog> catalogs = new ConcurrentHashMap<>();
    private final Map<ClusterName, LiveInputs> observedBy = new ConcurrentHashMap<>();
    private final Set<ClusterName> silent = ConcurrentHashMap.newKeySet();
    private volatile BiFunction<ClusterName, CommandRequest, CompletionStage<CommandAnswer>> reaction =
            (cluster, _) -> refused(new Refusal.NoSuchCluster(cluster));
    private volatile Optional<ClusterState> live = Optional.empty();
    private volatile List<Shortfall> shortfalls = List.of();
    private volatile DriftReport drift = DriftReport.NONE;
    private volatile Optional<LiveInputs> observed = Optional.empty();

    public synchronized void append(ClusterName cluster, ClusterEvent... events) {
        journals.computeIfAbsent(cluster, name -> new ArrayList<>()).addAll(List.of(events));
    }

    public synchronized void show(ClusterName cluster, ClusterView.Row... shown) {
        rows.put(cluster, List.of(shown));
    }

    /** From now on every command is answered so. */
    public void react(Reaction next) {
        reactToRequests((cluster, request) -> next.to(cluster, request.command()));
    }

    public void reactToRequests(BiFunction<ClusterName, CommandRequest, CompletionStage<CommandAnswer>> next) {
        reaction = next;
    }

    /** The actor lives by another state than its journal tells. */
    public void pretend(ClusterState state) {
        live = Optional.of(state);
    }

    /** From now on every cluster's actor has observed this. */
    public void observe(LiveInputs inputs) {
        observed = Optional.of(inputs);
    }

    /** The same for one cluster. */
    public void observe(ClusterName cluster, LiveInputs inputs) {
        observedBy.put(cluster, inputs);
    }

    /** The commands that have come, in order. */
    public List<ClusterCommand> commands() {
        return requests.stream().map(CommandRequest::command).toList();
    }

    /** The commands that were no dry runs. */
    public List<ClusterCommand> carriedOut() {
        return requests.stream()
                .filter(request -> !request.dryRun())
                .map(CommandRequest::command)
                .toList();
    }

    /** Appends {@code events} and accepts. */
    public CompletionStage<CommandAnswer> accepted(
            ClusterName cluster, @org.jspecify.annotations.Nullable OperationId operation, ClusterEvent... events) {
        append(cluster, events);
        var last = sequence(cluster);
        var recorded = new ArrayList<CommandAnswer.Recorded>();
        for (var i = 0; i < events.length; i++) {
            recorded.add(new CommandAnswer.Recorded(last - events.length + 1 + i, events[i]));
        }
        return CompletableFuture.completedStage(
                new CommandAnswer.Accepted(Optional.ofNullable(operation), recorded, last));
    }

    public static CompletionStage<CommandAnswer> refused(Refusal refusal) {
        return CompletableFuture.completedStage(new CommandAnswer.Refused(refusal));
    }

    public static CompletionStage<CommandAnswer> silence() {
        return CompletableFuture.failedStage(new TimeoutException("nobody answers"));
    }

    public synchronized long sequence(ClusterName cluster) {
        return journals.getOrDefault(cluster, List.of()).size();
    }

    @Override
    public CompletionStage<CommandAnswer> execute(ClusterName cluster, ClusterCommand command) {
        return execute(cluster, CommandRequest.of(command));
    }

    private CompletionStage<CommandAnswer> execute(ClusterName cluster, CommandRequest request) {
        requests.add(request);
        return reaction.apply(cluster, request);
    }

    @Override
    public CompletionStage<Optional<ClusterView>> view(ClusterName cluster) {
        return CompletableFuture.completedStage(viewOf(cluster));
    }

    /** Declares backups, and gives that host one that ended at {@code from}, with WAL for a day. */
    public void backedUp(InstanceId instance, Instant from) {
        var state = at(instance.cluster(), Long.MAX_VALUE).state();
        var timeline = new Timeline(1);
        var backup = new ArchiveReport.Backup(
                "20260102-010000F",
                BackupType.FULL,
                from.minusSeconds(60),
                from,
                1 << 30,
                1 << 20,
                Lsn.parse("0/2000028"),
                Lsn.parse("0/2000100"));
        var archive = new SystemArchive(
                state.system().orElseThrow(),
                15,
                16 << 20,
                List.of(new SystemArchive.StoredBackup(backup, timeline, false, Optional.empty(), Optional.empty())),
                List.of(),
                List.of(new SystemArchive.WalRun(timeline, 2, 9, from, from.plus(Duration.ofDays(1)))));
        catalogs.put(
                instance,
                new BackupCatalog(
                        List.of(new BackupCatalog.Repository("repo1", List.of(archive), Optional.empty())),
                        List.of(15),
                        Optional.empty()));
        append(
                instance.cluster(),
                new ClusterReconfigured(
                        state.settings()
                                .withPeriphery(state.settings().sidecars().withBackups(Optional.of(BackupSpec.LOCAL))),
                        from));
    }

    /** From now on this is what somebody has changed by hand on every leader. */
    public void changeByHand(DriftReport found) {
        drift = found;
    }

    @Override
    public CompletionStage<List<ClusterView>> all() {
        return CompletableFuture.completedStage(
                clusters().stream().map(this::viewOf).flatMap(Optional::stream).toList());
    }

    @Override
    public CompletionStage<SortedMap<ClusterName, CompletionStage<Optional<ClusterView>>>> each() {
        var each = new TreeMap<ClusterName, CompletionStage<Optional<ClusterView>>>();
        clusters()
                .forEach(cluster ->
                        each.put(cluster, silent.contains(cluster) ? new CompletableFuture<>() : view(cluster)));
        return CompletableFuture.completedStage(each);
    }

    /** From now on nothing is heard from that cluster by whoever asks each. */
    public void mute(ClusterName cluster) {
        silent.add(cluster);
    }

    private synchronized Optional<ClusterView> viewOf(ClusterName cluster) {
        if (!journals.containsKey(cluster)) {
            return Optional.empty();
        }
        var replayed = at(cluster, Long.MAX_VALUE);
        var state = live.orElse(replayed.state());
        if (state.lifecycle() == Lifecycle.REMOVED) {
            return Optional.empty();
        }
        return Optional.of(new ClusterView(
                state,
                replayed.sequence(),
                rows.getOrDefault(cluster, List.of()),
                Collections.emptySortedMap(),
                parameters(state),
                Optional.ofNullable(observedBy.get(cluster)).or(() -> observed)));
    }

    private SortedMap<InstanceId, ParameterReport> parameters(ClusterState state) {
        var mark = state.settings().databaseObjectsDigest();
        var parameters = new TreeMap<InstanceId, ParameterReport>();
        state.instances()
                .keySet()
                .forEach(id -> parameters.put(
                        id,
                        new ParameterReport(
                                        Optional.empty(),
                                        Collections.emptySortedMap(),
                                        List.of(),
                                        Collections.emptySortedMap())
                                .withContents(Optional.of(new DatabaseObjectsReport(mark, shortfalls)))));
        return parameters;
    }

    /** From now on every instance says that this could not be made. */
    public void lack(Shortfall... what) {
        shortfalls = List.of(what);
    }

    @Override
    public synchronized SortedSet<ClusterName> clusters() {
        return new TreeSet<>(journals.keySet());
    }

    @Override
    public synchronized List<Entry> read(ClusterName cluster, long fromSequence, int limit) {
        var events = journals.getOrDefault(cluster, List.of());
        var entries = new ArrayList<Entry>();
        for (var sequence = Math.max(1, fromSequence);
                sequence <= events.size() && entries.size() < limit;
                sequence++) {
            entries.add(new Entry(sequence, events.get((int) sequence - 1)));
        }
        return entries;
    }

    @Override
    public synchronized StateAt at(ClusterName cluster, long sequence) {
        var state = ClusterState.unknown(cluster);
        var last = 0L;
        for (var event : journals.getOrDefault(cluster, List.of())) {
            if (last == sequence) {
                break;
            }
            state = state.evolve(event);
            last++;
        }
        return new StateAt(state, last);
    }

    @Override
    public Source<Entry, NotUsed> from(ClusterName cluster, long fromSequence) {
        return Source.tick(Duration.ZERO, Duration.ofMillis(20), "look")
                .statefulMapConcat(() -> {
                    var next = new long[] {fromSequence};
                    return look -> {
                        var entries = read(cluster, next[0], Integer.MAX_VALUE);
                        next[0] += entries.size();
                        return entries;
                    };
                })
                .mapMaterializedValue(cancellable -> NotUsed.getInstance());
    }

    @Override
    public CompletionStage<CommandAnswer> execute(
            ClusterName cluster, CommandRequest request, Attribution by, Supplier<Duration> left) {
        return execute(cluster, request);
    }

    @Override
    public CompletionStage<DriftReport> drift(ClusterName cluster, List<CatalogObject> drops) {
        return CompletableFuture.completedStage(drift);
    }

    @Override
    public CompletionStage<BackupCatalog> catalog(
            InstanceId instance, boolean archivesFirst, Optional<RestoreQuery> query) {
        return CompletableFuture.completedStage(
                catalogs.getOrDefault(instance, BackupCatalog.unknown("its agent is unreachable")));
    }

    @Override
    public CompletionStage<Reconnection> reconnect(InstanceId instance) {
        return CompletableFuture.completedStage(Reconnection.unknown("this gateway reaches no agent"));
    }

    @Override
    public CompletionStage<List<ClusterView>> allWithRemoved() {
        return all();
    }

    @Override
    public Optional<StateAt> snapshot(ClusterName cluster, long sequence) {
        return Optional.empty();
    }
}
