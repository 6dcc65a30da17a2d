package io.matriarch.core.plan;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.instance.TaskOperation;
import io.matriarch.core.leadership.LeaderChangeOperation;
import io.matriarch.core.leadership.ModelHost;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives every command beside every kind of operation, follows it to its end, and compares its plan with the events.
 * What happens without the command too is not held against its plan.
 */
final class PlansMatchEventsTest {

    private static final Pattern PRIMARY = Pattern.compile("(?:failover|take over) from (\\S+)");
    private static final String IDLE = "idle";

    private static final ClusterCommand SWITCHOVER = new ClusterCommand.Switchover(Optional.empty());
    private static final ClusterCommand BACKUP = new ClusterCommand.Backup(BackupType.FULL);
    private static final ClusterCommand UPGRADE = new ClusterCommand.UpgradeMajor(
            new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE));
    private static final ClusterCommand ROLLING_RESTART =
            new ClusterCommand.Maintain(new Maintenance.RollingRestart(RestartScope.ALL));
    private static final ClusterCommand DRILL =
            new ClusterCommand.StartJob(new SideJob.Drill(false, 1, List.of()), Optional.of(instance(2)), false);
    private static final ClusterCommand DEMOTE = new ClusterCommand.Site(new SiteRequest.Demote(false, false), false);
    private static final ClusterCommand BRANCH = new ClusterCommand.StartJob(
            new SideJob.Branch(Optional.empty(), Duration.ofHours(4), Optional.empty()),
            Optional.of(instance(3)),
            false);
    private static final String GUARDED = "guarded, with a branch";
    private static final OperationId DRAIN = new OperationId("drain");

    /** The third member has the higher priority, so the ranking's choice is not the first by name. */
    private static ClusterSpec declaration(boolean quorum) {
        var usual = ModelCluster.declaration(quorum);
        var preferred = new InstanceTags(
                false, InstanceTags.DEFAULT_WEIGHT, Optional.of(PatroniTags.NONE.withPriority(Optional.of(5))));
        return new ClusterSpec(
                usual.name(),
                usual.settings(),
                usual.instances().stream()
                        .map(spec -> spec.id().equals(instance(3)) ? spec.withTags(Optional.of(preferred)) : spec)
                        .toList());
    }

    private static ClusterCommand apply(boolean quorum, UnaryOperator<ClusterSettings> change) {
        var spec = declaration(quorum);
        return new ClusterCommand.Apply(new ClusterSpec(spec.name(), change.apply(spec.settings()), spec.instances()));
    }

    private static ClusterCommand applyWithRestart(boolean quorum, String value) {
        return apply(
                quorum, settings -> settings.withParameters(new TreeMap<>(Map.of(BusyHosts.NEEDS_RESTART, value))));
    }

    private static ClusterCommand restore(int seq) {
        return new ClusterCommand.Restore(Optional.of(instance(seq)), RestoreSpec.to(new RecoveryTarget.EndOfWal()));
    }

    private static ClusterCommand host(int seq, HostRequest request) {
        return new ClusterCommand.Host(instance(seq), request, false);
    }

    private static ClusterCommand drain(int seq, OperationId operation) {
        return host(seq, new HostRequest.Queue(new HostOrder(operation, Optional.empty(), Optional.empty(), false)));
    }

    private static ClusterCommand reboot(int seq) {
        var job = Optional.of(new HostJob(false, true));
        return host(seq, new HostRequest.Queue(new HostOrder(new OperationId("reboot"), job, Optional.empty(), false)));
    }

    private static ClusterCommand replace(int seq) {
        return host(seq, new HostRequest.Replace(instance(4), new NodeAddress("10.10.10.14")));
    }

    private static ClusterCommand inAMinute(ModelCluster cluster, Maintenance what) {
        return new ClusterCommand.Maintain(
                what, Optional.of(cluster.context().now().plusSeconds(60)), false);
    }

    private static List<ClusterCommand> commands(boolean quorum, ModelCluster moment) {
        var switchover = new Maintenance.Switchover(Optional.empty(), Optional.empty());
        var commands = new ArrayList<>(List.of(
                new ClusterCommand.Unsupported("nothing", "it changes nothing"),
                applyWithRestart(quorum, "2GB"),
                new ClusterCommand.AddInstance(
                        new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA)),
                new ClusterCommand.RemoveInstance(instance(2), true),
                new ClusterCommand.RemoveInstance(instance(3), false),
                new ClusterCommand.RemoveCluster(true),
                new ClusterCommand.RemoveCluster(false),
                new ClusterCommand.Adopt(declaration(quorum), true),
                new ClusterCommand.Release(true),
                SWITCHOVER,
                new ClusterCommand.Switchover(Optional.of(instance(2))),
                new ClusterCommand.Failover(Optional.empty(), false),
                new ClusterCommand.Failover(Optional.empty(), true),
                new ClusterCommand.Pause(),
                new ClusterCommand.Resume(),
                new ClusterCommand.Restart(instance(1)),
                new ClusterCommand.Restart(instance(2)),
                new ClusterCommand.Reinit(instance(2)),
                ROLLING_RESTART,
                new ClusterCommand.Maintain(switchover),
                new ClusterCommand.Maintain(Maintenance.Restart.of(instance(1), false)),
                new ClusterCommand.Maintain(new Maintenance.Reload(instance(1))),
                new ClusterCommand.AbortRestart(),
                BACKUP,
                restore(1),
                restore(2),
                new ClusterCommand.Rotate(),
                new ClusterCommand.EndSession(
                        instance(1),
                        new SessionOrder(
                                SessionOrder.Action.TERMINATE,
                                4711,
                                moment.context().now(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        false),
                drain(1, new OperationId("another")),
                drain(2, new OperationId("another")),
                reboot(1),
                reboot(2),
                replace(1),
                replace(2),
                host(2, new HostRequest.Undrain()),
                host(2, new HostRequest.Promote()),
                DEMOTE,
                new ClusterCommand.Site(
                        new SiteRequest.Supersede(ModelHost.OLD, SiteRecord.of(5, SiteRole.WRITABLE)), false),
                DRILL,
                UPGRADE,
                new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()),
                new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false)),
                new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(true)),
                ModelLinks.REVERSIBLE_UPGRADE,
                ModelLinks.START,
                ModelLinks.VERIFY,
                ModelLinks.SWITCH,
                ModelLinks.FINISH,
                ModelLinks.ABORT));
        for (var operation : RunningOperations.in(moment.context())) {
            commands.add(new ClusterCommand.CancelSchedule(operation.id()));
            commands.add(new ClusterCommand.Abort(Optional.of(operation.id().value()), false));
            commands.add(new ClusterCommand.Abort(Optional.of(operation.id().value()), true));
        }
        return commands;
    }

    private static Map<String, ModelCluster> moments(boolean quorum) {
        var idle = ModelCluster.managed(quorum)
                .reporting(BusyHosts::stoppedWhileDrained)
                .reporting(BusyHosts::withOpenTransaction)
                .reporting(BusyHosts::withPendingRestart)
                .reporting((_, report) -> BusyHosts.surveyed(report))
                .commanded(new ClusterCommand.Apply(declaration(quorum)))
                .runFor(Duration.ofSeconds(10));
        var moments = new LinkedHashMap<String, ModelCluster>();
        moments.put(IDLE, idle);
        moments.put("unmanaged", ModelCluster.foreign());
        Map.of(
                        "backup",
                        BACKUP,
                        "restore on the primary",
                        restore(1),
                        "restore on a standby",
                        restore(2),
                        "reinit",
                        new ClusterCommand.Reinit(instance(2)),
                        "drill",
                        DRILL,
                        "switchover",
                        SWITCHOVER,
                        "upgrade",
                        UPGRADE,
                        "rotation",
                        new ClusterCommand.Rotate(),
                        "replacement",
                        replace(2),
                        "pause",
                        new ClusterCommand.Pause())
                .forEach((name, command) -> moments.put(name, slow(idle.copy().commanded(command))));
        Map.of("rolling restart", ROLLING_RESTART, "rollout", applyWithRestart(quorum, "1GB"))
                .forEach((name, command) ->
                        moments.put(name, slow(idle.copy().commanded(command).runFor(Duration.ofSeconds(2)))));
        Map.of(
                        "drained",
                        drain(2, DRAIN),
                        "unconfirmed upgrade",
                        UPGRADE,
                        "reversible upgrade",
                        ModelLinks.REVERSIBLE_UPGRADE,
                        "import",
                        ModelLinks.START)
                .forEach((name, command) -> moments.put(
                        name,
                        Aftermath.of(idle, cluster -> cluster.commanded(command))
                                .end()));
        moments.put(
                "switched import",
                idle.copy()
                        .commanded(ModelLinks.START)
                        .runFor(Duration.ofSeconds(10))
                        .commanded(ModelLinks.SWITCH)
                        .runFor(Duration.ofSeconds(10)));
        Stream.of(
                        new Maintenance.Switchover(Optional.empty(), Optional.empty()),
                        new Maintenance.Switchover(Optional.empty(), Optional.of(instance(2))),
                        Maintenance.Restart.of(instance(2), false))
                .forEach(what ->
                        moments.put("scheduled " + what.words(), idle.copy().commanded(inAMinute(idle, what))));
        moments.put(
                "lost primary",
                idle.copy().commanded(new ClusterCommand.Pause()).lose(1).runFor(Duration.ofSeconds(40)));
        var withSlot = idle.copy()
                .reporting((_, report) -> BusyHosts.withUnreadySlot(report))
                .runFor(Duration.ofSeconds(4));
        moments.put("unready slot", withSlot);
        moments.put(
                "lost primary with an unready slot",
                withSlot.copy().commanded(new ClusterCommand.Pause()).lose(1).runFor(Duration.ofSeconds(40)));
        moments.put(
                GUARDED,
                idle.copy()
                        .reporting(BusyHosts::withOpenBranches)
                        .commanded(apply(quorum, settings -> settings.withSafeguard(Optional.of(true))))
                        .runFor(Duration.ofSeconds(10))
                        .commanded(BRANCH)
                        .runFor(Duration.ofSeconds(4)));
        var paired = idle.copy()
                .reporting(BusyHosts::withStandbySite)
                .commanded(apply(
                        quorum,
                        settings -> settings.withNamed(new TreeMap<>(
                                Map.of("pg_site_peer", "pg-east", "pg_site_hosts", BusyHosts.PEER.value())))))
                .runFor(Duration.ofSeconds(10));
        moments.put("backup of a site", slow(paired.commanded(BACKUP)));
        return new TreeMap<>(moments);
    }

    /** The tasks that run now outlast everything else. */
    private static ModelCluster slow(ModelCluster cluster) {
        var tasks = TaskOperation.in(cluster.context()).map(Operation::id).toList();
        return cluster.reporting((_, report) -> BusyHosts.withoutOutcomesOf(tasks, report));
    }

    /** Empty if the command is refused. */
    private static Optional<Plan> plan(ModelCluster moment, ClusterCommand command) {
        var context = moment.context();
        var planned = PlannedDecision.of(context, CommandRequest.of(command));
        planned.failure().ifPresent(bug -> {
            throw bug;
        });
        if (command instanceof ClusterCommand.Apply apply && planned.decision() instanceof Decision.Accepted accepted) {
            var restarted = context.members(
                    id -> NeededStandbys.streams(context, id) || context.state().isLedBy(id));
            return Optional.of(Planner.of(ClusterDecider.RULES, context, apply, accepted.events(), restarted));
        }
        return planned.plan();
    }

    @Test
    void everyKindOfCommandIsAcceptedAtSomeMoment() {
        var accepted = new ArrayList<ClusterCommand>();
        moments(false)
                .values()
                .forEach(moment -> commands(false, moment).stream()
                        .filter(command -> plan(moment, command).isPresent())
                        .forEach(accepted::add));

        assertThat(accepted.stream().<Class<?>>map(Object::getClass))
                .containsOnly(ClusterCommand.class.getPermittedSubclasses());
        assertThat(List.of(DEMOTE, replace(1), host(2, new HostRequest.Undrain())))
                .allMatch(accepted::contains);
    }

    @Test
    void theSafeguardLetsARemovalThatKeepsItsDataEndABranch() {
        var guarded = Objects.requireNonNull(moments(false).get(GUARDED));

        for (var keeping : List.of(
                new ClusterCommand.RemoveInstance(instance(3), false), new ClusterCommand.RemoveCluster(false))) {
            assertThat(plan(guarded, keeping).stream().flatMap(plan -> plan.destroys().stream()))
                    .as(keeping.toString())
                    .anyMatch(one -> one.what().startsWith("branch "));
        }
        for (var deleting :
                List.of(new ClusterCommand.RemoveInstance(instance(3), true), new ClusterCommand.RemoveCluster(true))) {
            assertThat(guarded.send(deleting))
                    .isEqualTo(new Decision.Refused(
                            new Refusal.Guarded(guarded.state().name())));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPlanNamesWhatItsCommandDoes(boolean quorum) {
        var differences = new ArrayList<String>();
        moments(quorum).forEach((name, moment) -> {
            var without = Aftermath.of(moment, _ -> {});
            for (var command : commands(quorum, moment)) {
                plan(moment, command).ifPresent(plan -> {
                    var with = Aftermath.of(moment, cluster -> cluster.commanded(command));
                    var comparison = new Comparison(command, plan, with, without);
                    Stream.concat(comparison.omissions(), name.equals(IDLE) ? comparison.inventions() : Stream.empty())
                            .forEach(what -> differences.add("%s, %.70s: %s\n".formatted(name, command, what)));
                });
            }
        });

        assertThat(differences).isEmpty();
    }

    private record Comparison(ClusterCommand command, Plan plan, Aftermath with, Aftermath without) {

        Stream<String> omissions() {
            return Stream.of(
                            caused(Aftermath::interrupted)
                                    .filter(id -> !subjects(Harm.Kind.ENDS_TRANSACTIONS)
                                            .contains(id.value()))
                                    .map("terminates a transaction on %s"::formatted),
                            caused(Aftermath::cutShort)
                                    .filter(id ->
                                            !subjects(Harm.Kind.ENDS_OPERATION).contains(subject(id)) && !isAimedAt(id))
                                    .map(id -> operation(id).title())
                                    .filter(title -> plan.warnings().stream()
                                            .noneMatch(warning -> warning.startsWith(title + " is refused if")))
                                    .map("ends %s"::formatted),
                            undestroyed(
                                    Aftermath::emptied,
                                    Destruction.Kind.DATA_DIRECTORY,
                                    "destroys the data directory of %s"),
                            Stream.of("may lose commits")
                                    .filter(_ -> with.mayHaveLostCommits()
                                            && !without.mayHaveLostCommits()
                                            && destroyed(Destruction.Kind.WAL)
                                                    .findAny()
                                                    .isEmpty()),
                            with.successor().filter(id -> without.successor().isEmpty() && !promotes(id)).stream()
                                    .map(id -> "promotes %s, and plans %s".formatted(id, plan.steps())),
                            caused(Aftermath::restartedAsPrimary)
                                    .filter(id ->
                                            !subjects(Harm.Kind.STOPS_COMMITS).contains(id.value()))
                                    .map("stops the commits of %s"::formatted),
                            unnamed(Aftermath::leavesCommitsWaiting, Harm.Kind.STOPS_COMMITS, "leaves commits waiting"),
                            unnamed(Aftermath::stoppedCluster, Harm.Kind.STOPS_CLUSTER, "stops the cluster"),
                            unnamed(
                                    Aftermath::closedASource,
                                    Harm.Kind.STOPS_COMMITS,
                                    "closes the source of an import"),
                            undestroyed(
                                    Aftermath::emptiedDatabases, Destruction.Kind.DATABASE, "empties the database %s"),
                            caused(Aftermath::rebooted)
                                    .filter(id ->
                                            !subjects(Harm.Kind.REBOOTS_HOST).contains(id.value()))
                                    .map("reboots the host of %s"::formatted),
                            undestroyed(Aftermath::lostSlots, Destruction.Kind.SLOT, "loses the slot %s"),
                            undestroyed(Aftermath::departed, Destruction.Kind.BACKUP, "loses the backups of %s"),
                            undestroyed(
                                    Aftermath::closedBranches,
                                    Destruction.Kind.DATA_DIRECTORY,
                                    "deletes the branch %s"),
                            RunningOperations.in(with.start()).stream()
                                    .map(Operation::id)
                                    .filter(id ->
                                            subjects(Harm.Kind.ENDS_OPERATION).contains(subject(id)))
                                    .filter(id ->
                                            hasRunToItsEnd() && !with.cutShort().contains(id))
                                    .map(id -> "spares " + operation(id).title()))
                    .flatMap(lines -> lines);
        }

        /** In an idle cluster nothing keeps a command from doing all that it has planned. */
        Stream<String> inventions() {
            var leader = with.end().state().leader().map(Leadership::instance);
            return Stream.of(
                            subjects(Harm.Kind.STOPS_CLUSTER).stream()
                                    .filter(_ -> !with.stoppedCluster())
                                    .map("does not stop %s"::formatted),
                            subjects(Harm.Kind.REBOOTS_HOST).stream()
                                    .filter(id -> with.rebooted().stream()
                                            .map(InstanceId::value)
                                            .noneMatch(id::equals))
                                    .map("does not reboot the host of %s"::formatted),
                            subjects(Harm.Kind.ENDS_TRANSACTIONS).stream()
                                    .filter(id -> with.interrupted().stream()
                                            .map(InstanceId::value)
                                            .noneMatch(id::equals))
                                    .filter(subject -> !(with.endedASession() && subject.equals(command.toString())))
                                    .map("spares the transaction on %s"::formatted),
                            primaryAfterwards()
                                    .filter(id -> !leader.map(InstanceId::value).equals(Optional.of(id)))
                                    .stream()
                                    .map("does not leave %s as primary"::formatted))
                    .flatMap(lines -> lines);
        }

        private Stream<String> unnamed(Predicate<Aftermath> effect, Harm.Kind kind, String difference) {
            return Stream.of(difference)
                    .filter(_ -> effect.test(with)
                            && !effect.test(without)
                            && subjects(kind).isEmpty());
        }

        private <T> Stream<String> undestroyed(
                Function<Aftermath, List<T>> losses, Destruction.Kind kind, String difference) {
            return caused(losses)
                    .filter(lost -> destroyed(kind).noneMatch(what -> what.contains(lost.toString())))
                    .map(lost -> difference.formatted(lost));
        }

        private String subject(OperationId id) {
            return operation(id) instanceof LeaderChangeOperation change
                            && change.kind().equals("failover")
                    ? "failover"
                    : id.value();
        }

        private boolean hasRunToItsEnd() {
            return without.running().containsAll(with.running());
        }

        private <T> Stream<T> caused(Function<Aftermath, List<T>> effects) {
            return effects.apply(with).stream()
                    .filter(one -> !effects.apply(without).contains(one));
        }

        private List<String> subjects(Harm.Kind kind) {
            return plan.harms().stream()
                    .filter(harm -> harm.kind() == kind)
                    .map(Harm::subject)
                    .toList();
        }

        private Stream<String> destroyed(Destruction.Kind kind) {
            return plan.destroys().stream().filter(one -> one.kind() == kind).map(Destruction::what);
        }

        private boolean promotes(InstanceId id) {
            return Stream.concat(plan.steps().stream(), plan.clients().stream())
                            .anyMatch(Pattern.compile("(promote|over to|directory on|fallback) " + id)
                                    .asPredicate())
                    && primaryAfterwards().orElse(id.value()).equals(id.value());
        }

        private Optional<String> primaryAfterwards() {
            return plan.protection().stream()
                    .flatMap(sentence -> PRIMARY.matcher(sentence).results())
                    .map(match -> match.group(1))
                    .findFirst();
        }

        private Operation operation(OperationId id) {
            return RunningOperations.in(with.start()).stream()
                    .filter(one -> one.id().equals(id))
                    .findFirst()
                    .orElseThrow();
        }

        /** Whether ending that operation is the command's purpose, and so a step. A new command has to say so here. */
        private boolean isAimedAt(OperationId id) {
            var kind = operation(id).kind();
            return switch (command) {
                case ClusterCommand.Abort abort -> abort.operation().equals(Optional.of(id.value()));
                case ClusterCommand.CancelSchedule cancel -> cancel.schedule().equals(id);
                case ClusterCommand.AbortRestart _ -> kind.equals("rolling-restart");
                case ClusterCommand.UpgradeMajor _ -> kind.equals("upgrade");
                case ClusterCommand.ImportDatabase _ -> kind.equals("import");
                case ClusterCommand.Apply _,
                        ClusterCommand.AddInstance _,
                        ClusterCommand.RemoveInstance _,
                        ClusterCommand.RemoveCluster _,
                        ClusterCommand.Adopt _,
                        ClusterCommand.Release _,
                        ClusterCommand.Switchover _,
                        ClusterCommand.Failover _,
                        ClusterCommand.Pause _,
                        ClusterCommand.Resume _,
                        ClusterCommand.Restart _,
                        ClusterCommand.Maintain _,
                        ClusterCommand.Unsupported _,
                        ClusterCommand.Reinit _,
                        ClusterCommand.Backup _,
                        ClusterCommand.Restore _,
                        ClusterCommand.Rotate _,
                        ClusterCommand.EndSession _,
                        ClusterCommand.StartJob _,
                        ClusterCommand.Host _,
                        ClusterCommand.Site _ -> false;
            };
        }
    }
}
