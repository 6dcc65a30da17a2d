package io.matriarch.core.upgrade;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.drain.StandbyReaders;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A major upgrade, with its confirmation or its rollback. */
public record UpgradeOperation(DecisionContext context, MajorUpgrade upgrade) implements Operation {

    /** Of steps whose time grows with the number of tables, while clients wait. */
    private static final Duration EXPECTED_OFFLINE = Duration.ofMinutes(10);

    private static final Duration EXPECTED_ONLINE = Duration.ofHours(12);
    private static final Duration EXPECTED_UNCONFIRMED = Duration.ofDays(7);

    public static Stream<UpgradeOperation> in(DecisionContext context) {
        return context.state().majorUpgrade().stream().map(upgrade -> new UpgradeOperation(context, upgrade));
    }

    @Override
    public OperationId id() {
        return upgrade.operation();
    }

    @Override
    public String kind() {
        return "upgrade";
    }

    @Override
    public String title() {
        return "the upgrade to PostgreSQL " + upgrade.plan().to();
    }

    @Override
    public Admission.Stage stage() {
        return switch (upgrade.phase()) {
            case CHECKING, REHEARSING -> Admission.Stage.REHEARSAL;
            case STOPPING, UPGRADING, LINKING, STARTING, ABORTING, CATCHING_UP, ROLLING_BACK, RESTARTING ->
                Admission.Stage.OFFLINE;
            case ANALYZING, EXTENSIONS, BACKUP, COMPARING, CONFIRMING -> Admission.Stage.AFTER_UPGRADE;
            case UNCONFIRMED, CLOSING -> Admission.Stage.UPGRADE_ENDED;
        };
    }

    @Override
    public boolean occupies(InstanceId instance) {
        return upgrade.holds(instance);
    }

    @Override
    public String whyNotReady(Requested requested) {
        if (upgrade.phase() == UpgradePhase.CLOSING) {
            return "the cleanup of the last major upgrade has not finished on " + MemberNames.names(unfinished());
        }
        return requested == Requested.UPGRADE
                ? "confirm %s or roll it back first".formatted(title())
                : "the major upgrade keeps %s stopped; confirm it or roll it back first"
                        .formatted(MemberNames.names(upgrade.held()));
    }

    @Override
    public Progress progress() {
        var leader = context.state().leader().orElseThrow().instance();
        return switch (upgrade.phase()) {
            case CHECKING -> ending(orders("the checks"), MajorUpgradeProgress.CHECK_TIMEOUT, "it is refused");
            case REHEARSING ->
                upgrade.orders().isEmpty()
                        ? new StandbyReaders(new Drain(context, id(), leader), upgrade.since())
                                .shownIn(ending(
                                        "a healthy and idle cluster",
                                        MajorUpgradeProgress.READY_TIMEOUT,
                                        "it is refused, unless it drains its clients"))
                        : lasting(orders("the rehearsal"), EXPECTED_ONLINE);
            case STOPPING ->
                ending(leader + " to shut down", context.timings().demotion().multipliedBy(2), "it is aborted");
            case UPGRADING ->
                offline().awaitsReplay()
                        ? ending(
                                "the standbys to replay the last WAL",
                                OfflineUpgrade.REPLAY_TIMEOUT,
                                "they are shut down")
                        : lasting(orders("pg_upgrade"), EXPECTED_OFFLINE);
            case LINKING ->
                ending(
                        orders("the primary's agent and etcd"),
                        OfflineUpgrade.LINK_TIMEOUT,
                        "it goes on without those standbys, or is aborted");
            case STARTING, RESTARTING ->
                ending(
                        leader + " to start as primary",
                        LostHosts.UPGRADE_START_TIMEOUT,
                        "another primary is chosen, if that loses no commit");
            case ABORTING ->
                lasting(orders("a member that has all WAL of the old version"), LostHosts.UPGRADE_START_TIMEOUT);
            case COMPARING -> {
                var usual = lasting(wayBack().waitsFor(), EXPECTED_ONLINE);
                yield wayBack().drain().map(drain -> drain.shownIn(usual)).orElse(usual);
            }
            case CATCHING_UP ->
                ending("the fallback to get the last writes", WayBack.CATCH_UP_TIMEOUT, "the rollback is cancelled");
            case ROLLING_BACK ->
                ending(
                        MemberNames.names(context.members(
                                        id -> offline().stopped(id).isEmpty())) + " to stop",
                        rollback().fencingTime(),
                        "the fallback is promoted, if the primary is fenced");
            case ANALYZING, EXTENSIONS -> lasting(orders("the primary"), EXPECTED_ONLINE);
            case BACKUP -> lasting("the full backup of " + leader, EXPECTED_ONLINE);
            case UNCONFIRMED -> lasting("an operator to confirm it or roll it back", EXPECTED_UNCONFIRMED);
            case CONFIRMING -> lasting(orders("the former fallback to stream"), EXPECTED_ONLINE);
            case CLOSING ->
                upgrade.awaitsFirstClone()
                        ? lasting("a member to be cloned from " + leader, EXPECTED_ONLINE)
                        : lasting(MemberNames.names(unfinished()) + " to clean up", EXPECTED_OFFLINE);
        };
    }

    /** The earlier phases go on without a lost primary, or end by themselves. */
    @Override
    public Optional<String> blockedBy() {
        return stage() == Admission.Stage.AFTER_UPGRADE ? Absence.ofPrimary(context) : Optional.empty();
    }

    private Progress ending(String waitsFor, Duration limit, String then) {
        return new Progress(
                Progress.word(upgrade.phase()),
                upgrade.since(),
                waitsFor,
                context.deadline(upgrade.since(), limit),
                then);
    }

    private Progress lasting(String waitsFor, Duration expected) {
        return new Progress(
                Progress.word(upgrade.phase()),
                upgrade.since(),
                waitsFor,
                upgrade.since().plus(expected),
                Progress.OVERDUE);
    }

    private String orders(String otherwise) {
        return upgrade.orders().isEmpty()
                ? otherwise
                : upgrade.orders().entrySet().stream()
                        .map(order -> "%s on %s".formatted(order.getValue().word(), order.getKey()))
                        .collect(Collectors.joining(", "));
    }

    private List<InstanceId> unfinished() {
        return context.members(id -> upgrade.holds(id)
                || upgrade.orders().containsKey(id)
                || (upgrade.awaitsFirstClone() && context.state().isLedBy(id)));
    }

    @Override
    public Optional<Ending> abort() {
        if (isRollingBack()) {
            return rollback().cancel(Ending.BY_OPERATOR);
        }
        var stays = "nothing; the cluster stays on PostgreSQL " + upgrade.plan().to();
        if (upgrade.phase() == UpgradePhase.COMPARING) {
            return Optional.of(new Ending(Optional.empty(), wayBack().refusing(Ending.BY_OPERATOR), stays));
        }
        if (upgrade.phase() == UpgradePhase.CATCHING_UP) {
            return Optional.of(Ending.through(id(), wayBack().givingUp(Ending.BY_OPERATOR), stays))
                    .filter(_ -> upgrade.failure().isEmpty());
        }
        if (upgrade.phase() == UpgradePhase.CLOSING) {
            return endingCleanup("nothing").filter(_ -> !upgrade.awaitsFirstClone());
        }
        if (stage() == Admission.Stage.AFTER_UPGRADE && context.primaryServes()) {
            var why = "an operator aborted the phase %s and those after it; the cluster stays on PostgreSQL %s%s"
                    .formatted(Progress.word(upgrade.phase()), upgrade.plan().to(), left());
            return Optional.of(Ending.atOnce(
                    "no commit; the cluster stays on the new version" + left(),
                    move(UpgradePhase.UNCONFIRMED).onlyOrdersOfHeld().at(context.now(), why),
                    new MajorUpgradeEnded(id(), false, why, context.now())));
        }
        var loses = upgrade.phase().isOffline()
                ? "no commit; the primary was told to shut down, and writes wait until the old version runs again"
                : Ending.NOTHING;
        return MajorUpgradeProgress.cancel(context).map(events -> Ending.through(id(), events, loses));
    }

    /** The side effects of an abort after the new version has started, to be appended to a reason. */
    private String left() {
        var phase = upgrade.phase();
        if (phase == UpgradePhase.CONFIRMING) {
            return "; the fallback is upgraded all the same";
        }
        var steps = new ArrayList<String>();
        if (phase == UpgradePhase.ANALYZING) {
            steps.add("ANALYZE");
        }
        if (phase != UpgradePhase.BACKUP && !upgrade.plan().reversible()) {
            steps.add("ALTER EXTENSION ... UPDATE");
        }
        if (context.state().settings().sidecars().backups().isPresent()) {
            steps.add("a full backup" + (phase == UpgradePhase.BACKUP ? ", unless the running one completes" : ""));
        }
        return (steps.isEmpty() ? "" : "; left to you: " + String.join(", ", steps))
                + upgrade.plan()
                        .fallback()
                        .filter(id -> upgrade.holds(id)
                                && LostHosts.isUntouched(upgrade, id)
                                && !upgrade.orders().containsKey(id))
                        .map("; the fallback %s stays stopped until you confirm or roll back"::formatted)
                        .orElse("");
    }

    @Override
    public Optional<Ending> force() {
        if (context.state().handsOff().isPresent()) {
            return Optional.empty();
        }
        return switch (upgrade.phase()) {
            case CHECKING, REHEARSING, STOPPING, UPGRADING, LINKING, COMPARING, CATCHING_UP -> Optional.empty();
            case ABORTING -> offline().forceAbort();
            case ROLLING_BACK, RESTARTING -> isRollingBack() ? rollback().force() : Optional.empty();
            case STARTING, ANALYZING, EXTENSIONS, BACKUP, UNCONFIRMED, CONFIRMING ->
                abort().isEmpty()
                                && (stage() != Admission.Stage.AFTER_UPGRADE
                                        || context.state().suspicion().isPresent())
                                && rollback().obstacle().isEmpty()
                        ? Optional.of(rollback().start())
                        : Optional.empty();
            case CLOSING ->
                firstClone()
                        .flatMap(FirstClone::abandonFallback)
                        .or(this::removingStuckMembers)
                        .or(() -> firstClone()
                                .filter(clone -> clone.hasNoReachableMember()
                                        || context.hasLasted(upgrade.since(), EXPECTED_ONLINE))
                                .flatMap(clone -> endingCleanup(
                                                "the way back to the upgraded data, should the only copy be lost")
                                        .map(ending -> ending.after(List.of(clone.cleanup())))));
        };
    }

    private Optional<Ending> endingCleanup(String loses) {
        var left = "the upgrade's directories stay on " + MemberNames.names(unfinished());
        return Optional.of(Ending.atOnce(
                        loses + "; " + left,
                        move(UpgradePhase.CLOSING)
                                .withoutOrders()
                                .at(context.now(), "an operator ended the cleanup; " + left)))
                .filter(_ -> upgrade.held().isEmpty() && context.primaryServes());
    }

    /** A member that has not done its step cannot simply be started: its data directory may be of the other version. */
    private Optional<Ending> removingStuckMembers() {
        var state = context.state();
        var stuck = context.members(id -> upgrade.holds(id)
                && (context.isLost(id)
                        || !upgrade.orders().containsKey(id)
                        || context.hasLasted(upgrade.since(), EXPECTED_OFFLINE))
                && state.instance(id).flatMap(InstanceState::task).isEmpty());
        if (stuck.isEmpty() || !ClusterCondition.hasStablePrimary(state) || !context.primaryServes()) {
            return Optional.empty();
        }
        var events = stuck.stream()
                .<ClusterEvent>map(
                        id -> new InstanceTaskStarted(context.ids().next(), id, TaskKind.REMOVE, context.now()))
                .toList();
        return Optional.of(new Ending(
                Optional.empty(),
                events,
                "no commit; these members are removed, and their data stay on their hosts: "
                        + MemberNames.names(stuck)));
    }

    @Override
    public List<Exit> otherExits() {
        if (!upgrade.phase().mayRollBack()) {
            return List.of();
        }
        var line = "matriarch upgrade " + context.state().name();
        var confirm = new Exit(
                new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()),
                line + " --confirm",
                "the way back to PostgreSQL " + upgrade.plan().from());
        var needsForce = WayBack.of(context).flatMap(WayBack::closure).isPresent();
        return List.of(
                confirm,
                new Exit(
                        new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(needsForce)),
                        line + (needsForce ? " --rollback --force --yes" : " --rollback --yes"),
                        upgrade.plan().reversible() && !needsForce
                                ? "no write"
                                : rollback().loss()));
    }

    /** A forced failover ends a wait for lost hosts. It never starts a rollback, and turns to the new version only for a named candidate. */
    @Override
    public Optional<Ending> answer(ClusterCommand command) {
        return command instanceof ClusterCommand.Failover failover && upgrade.phase() != UpgradePhase.STARTING
                ? force().filter(ending -> LostHosts.isAskedFor(failover, ending))
                        .filter(ending -> failover.candidate().isPresent()
                                || ending.events().stream()
                                        .noneMatch(event -> event instanceof MajorUpgradeAdvanced next
                                                && next.phase() == UpgradePhase.STARTING))
                : Optional.empty();
    }

    /** A command without a name may be meant for an operation that has just ended, so it neither starts nor reverses a rollback. */
    @Override
    public Optional<Ending> endedBy(ClusterCommand.Abort command) {
        return command.operation().isEmpty()
                        && (upgrade.phase().mayRollBack()
                                || upgrade.phase() == UpgradePhase.STARTING
                                || upgrade.phase() == UpgradePhase.CONFIRMING
                                || upgrade.awaitsFirstClone())
                ? abort()
                : Operation.super.endedBy(command);
    }

    private Optional<FirstClone> firstClone() {
        return FirstClone.awaitedBy(context, upgrade);
    }

    private boolean isRollingBack() {
        return upgrade.phase() == UpgradePhase.ROLLING_BACK
                || (upgrade.phase() == UpgradePhase.RESTARTING && UpgradeRollback.wasStarted(upgrade));
    }

    private WayBack wayBack() {
        return new WayBack(context, upgrade, upgrade.plan().fallback().orElseThrow());
    }

    private UpgradeRollback rollback() {
        return new UpgradeRollback(context, upgrade);
    }

    private OfflineUpgrade offline() {
        return new OfflineUpgrade(context);
    }

    private UpgradeTransition move(UpgradePhase phase) {
        return new UpgradeTransition(context.state(), phase);
    }
}
