package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives the commands of one cluster, and keeps its earlier inventories and the backup of its journal. Nothing stops at a refusal. */
final class CarelessOperator {
    private static final Duration REMOVAL = Duration.ofSeconds(40);
    private static final Pattern COMMAND = Pattern.compile("`matriarch ([^`]+)`");

    final World site;
    final FaultInjector injection;
    private final SimulatedOperator operator;
    private final UpstreamSpec otherCluster;
    private final List<ClusterSpec> earlier = new ArrayList<>();
    private final Runnable emptyJournal;
    private Runnable backup;
    private Runnable etcdSnapshot = () -> {};
    private ClusterSpec inventory;

    CarelessOperator(AkkaRuntime runtime, TwoSites sites, World site) {
        this.site = site;
        injection = new FaultInjector(site);
        operator = new SimulatedOperator(runtime, site);
        inventory = site.spec;
        otherCluster = TwoSites.primaryPort(sites.other(site).spec);
        emptyJournal = site.backUpJournal();
        backup = emptyJournal;
    }

    boolean give(ClusterCommand command) {
        return operator.answerTo(command) instanceof CommandAnswer.Accepted;
    }

    void applyAgain() {
        apply(inventory);
    }

    /** The first inventory is the likeliest. */
    void applyEarlier(RandomGenerator random) {
        apply(earlier.isEmpty() || random.nextBoolean() ? site.spec : earlier.get(random.nextInt(earlier.size())));
    }

    void applyOtherParameters() {
        var parameters = new TreeMap<>(inventory.settings().parameters());
        parameters.put("shared_buffers", 129 + earlier.size() + "MB");
        apply(with(inventory.settings().withParameters(parameters)));
    }

    void applyUpstream() {
        apply(with(inventory.settings().withInterior(DatabaseSettings.NONE.from(otherCluster))));
    }

    void promote() {
        apply(withoutUpstream());
    }

    /** Once two sites have changed places, no inventory promotes either. */
    void promoteByAnyMeans() {
        if (TwoSites.record(site).generation() == 0) {
            promote();
        } else {
            promoteByForce();
        }
    }

    void promoteByForce() {
        give(new ClusterCommand.Site(
                new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.WITHOUT_PRIMARY), false));
    }

    private ClusterSpec withoutUpstream() {
        return with(inventory.settings().withInterior(DatabaseSettings.NONE));
    }

    private ClusterSpec with(ClusterSettings settings) {
        return new ClusterSpec(inventory.name(), settings, inventory.instances());
    }

    private void apply(ClusterSpec spec) {
        if (give(new ClusterCommand.Apply(spec)) && !spec.equals(inventory)) {
            earlier.add(inventory);
            inventory = spec;
        }
    }

    /** Waits for the end, as the command line does. */
    void remove(boolean deleteData) {
        if (give(new ClusterCommand.RemoveCluster(deleteData))) {
            operator.runUntil(REMOVAL, () -> site.state().lifecycle() == Lifecycle.REMOVED);
        }
    }

    /** Removes the cluster with its data, and creates it again from an archive that lacks the last two seconds, as {@code pg_pitr} does. */
    void rebuild() {
        TwoSites.primary(site).ifPresent(primary -> {
            var restoreOn = primary.postgres().archive();
            operator.runUntil(Duration.ofSeconds(2), () -> false);
            remove(true);
            restoreOn.accept(site.all().iterator().next().postgres());
            inventory = withoutUpstream();
            applyAgain();
        });
    }

    void backUpEtcd() {
        etcdSnapshot = site.etcd.snapshot();
    }

    void restoreEtcd() {
        etcdSnapshot.run();
    }

    void backUpJournal() {
        backup = site.backUpJournal();
    }

    /** No orchestrator may be running. */
    void replaceJournal(boolean empty) {
        (empty ? emptyJournal : backup).run();
    }

    /** Applies the inventory if the journal lacks some of it; without {@code pg_upstream} if the refusal advises that. */
    void applyIfNeeded() {
        var state = site.state();
        if (state.lifecycle() == Lifecycle.MANAGED
                && !state.isOutdated()
                && state.instances().size() == site.nodes.size()) {
            return;
        }
        if (operator.answerTo(new ClusterCommand.Apply(inventory)) instanceof CommandAnswer.Refused refused
                && refused.refusal().sentence().contains("take pg_upstream out")) {
            promote();
        }
    }

    /** What {@code list} shows, in one line. */
    String list() {
        return rows().map(row -> "%s %s %s%s"
                        .formatted(
                                row.instance(),
                                row.role(),
                                row.state(),
                                row.note().map(" (%s)"::formatted).orElse("")))
                .collect(Collectors.joining(", "));
    }

    private Stream<ClusterView.Row> rows() {
        return Stream.ofNullable(operator.list()).flatMap(view -> view.rows().stream());
    }

    /** The commands that the notes of {@code list} offer. */
    List<ClusterCommand> advice() {
        return rows().flatMap(row -> row.note().stream()
                        .flatMap(note -> COMMAND.matcher(note)
                                .results()
                                .flatMap(found -> parse(found.group(1), row.instance(), note).stream())))
                .distinct()
                .toList();
    }

    private Optional<ClusterCommand> parse(String line, InstanceId row, String note) {
        var words = List.of(line.split(" ", -1));
        var named = site.nodes.keySet().stream()
                .filter(id -> words.contains(id.value()))
                .findFirst();
        return Optional.ofNullable(
                switch (words.getFirst()) {
                    case "reinit" -> new ClusterCommand.Reinit(named.orElse(row));
                    case "failover" -> new ClusterCommand.Failover(named, words.contains("--force"));
                    case "remove" -> new ClusterCommand.RemoveCluster(words.contains("--delete-data"));
                    case "apply" ->
                        new ClusterCommand.Apply(note.contains("without pg_upstream") ? withoutUpstream() : inventory);
                    case "site" ->
                        words.contains("rejoin") ? new ClusterCommand.Site(new SiteRequest.Rejoin(), false) : null;
                    default -> null;
                });
    }

    void follow(ClusterCommand advice) {
        if (advice instanceof ClusterCommand.Apply(var spec)) {
            apply(spec);
        } else {
            give(advice);
        }
    }
}
