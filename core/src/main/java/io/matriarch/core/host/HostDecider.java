package io.matriarch.core.host;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.HostWork.Phase;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceOverrides;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides a {@link HostRequest}. */
public record HostDecider(DecisionContext context, CommandDecider decider, InstanceId instance) {

    /** Settings that describe the old machine, or name its member. */
    private static final List<String> NOT_INHERITED =
            List.of(NamedSetting.SSH_HOST.key(), NamedSetting.MEMBER_NAME.key());

    /** The state as if the host of that instance had the same software as the primary's. */
    public static ClusterState consenting(ClusterState state, InstanceId id) {
        return state.evolve(new HostSoftwareChanged(id, Software.NONE, Instant.EPOCH));
    }

    public Decision decide(HostRequest request) {
        return switch (request) {
            case HostRequest.Queue(var order) ->
                busy().or(() -> obstacle(order)).orElseGet(() -> accepted(begun(order, Phase.QUEUED)));
            case HostRequest.Replace replace ->
                busy().filter(_ -> !context.isLost(instance)
                                || work().flatMap(work -> work.order().successor())
                                        .isPresent())
                        .or(this::underMaintenance)
                        .orElseGet(() -> replace(replace));
            case HostRequest.Advance(var operation, var phase) -> at(operation, phase, this::advance);
            case HostRequest.Wait(var operation, var phase, var why) ->
                at(operation, phase, work -> accepted(work.heldUpBy(why)));
            case HostRequest.Fail(var operation, var phase, var why) ->
                at(operation, phase, work -> accepted(failed(work, why)));
            case HostRequest.Undrain() -> undrain();
            case HostRequest.Promote() ->
                decider.decide(
                        context.withState(consenting(context.state(), instance)),
                        new ClusterCommand.Switchover(Optional.of(instance)));
        };
    }

    private Decision at(OperationId operation, Phase phase, Function<HostWork, Decision> step) {
        return work().filter(work ->
                        work.order().operation().equals(operation) && work.phase() == phase && !work.awaitsOperator())
                .map(step)
                .orElseGet(() -> nothingToDo("the host of %s has left that phase"));
    }

    /** An earlier failure, such as an abort that awaited the command, stays the reason. */
    private HostWork failed(HostWork work, String why) {
        if (!work.phase().keepsStopped()) {
            return work.failed(why).in(Phase.ENDED, context.now());
        }
        var failure = "%s; %s until `matriarch host undrain %s`"
                .formatted(
                        work.failure().orElse(why),
                        context.state().isLedBy(instance) ? "the host was left drained" : "PostgreSQL was left stopped",
                        need().member().spec().address());
        return new HostWork(work.order(), Phase.DRAINED, context.now(), Optional.empty(), Optional.of(failure));
    }

    private Decision advance(HostWork work) {
        var reboots = work.failure().isEmpty()
                && work.order().job().filter(HostJob::reboot).isPresent();
        return switch (work.phase()) {
            case QUEUED -> obstacle(work.order()).or(this::unsurveyed).orElseGet(() -> leave(work));
            case DRAINED -> obstacle(work.order()).orElseGet(() -> accepted(work.in(Phase.PATCHING, context.now())));
            case PATCHING -> accepted(work.in(reboots ? Phase.PATCHED : Phase.RETURNING, context.now()));
            case PATCHED -> obstacle(work.order()).orElseGet(() -> accepted(work.in(Phase.REBOOTING, context.now())));
            case REBOOTING -> accepted(work.in(Phase.RETURNING, context.now()));
            case BUILDING, SWITCHING, LEAVING, STOPPING, RETURNING, ENDED ->
                nothingToDo("the cluster of %s ends that phase by itself");
        };
    }

    /** With consent, a primary that nothing can replace goes on serving. */
    private Decision leave(HostWork work) {
        if (!context.state().isLedBy(instance)) {
            return accepted(work.in(Phase.LEAVING, context.now()));
        }
        if (need().isIrreplaceable()) {
            return accepted(work.in(Phase.DRAINED, context.now()));
        }
        return after(new ClusterCommand.Switchover(Optional.empty()), work.in(Phase.SWITCHING, context.now()));
    }

    /** The successor restores what the cluster had, so the drain needs no consent. */
    private Decision replace(HostRequest.Replace request) {
        var old = need().member().spec();
        var own = old.own()
                .map(settings -> new InstanceOverrides(
                        settings.parameters(),
                        settings.access(),
                        settings.accessToPooler(),
                        settings.named().map(named -> {
                            var kept = new TreeMap<>(named);
                            NOT_INHERITED.forEach(kept::remove);
                            return kept;
                        })));
        var spec = new InstanceSpec(
                request.successor(),
                request.address(),
                old.role().mayBePromoted() ? DeclaredRole.REPLICA : old.role(),
                old.tags(),
                own);
        if (context.state().isLedBy(instance)
                && !context.observed().node(instance).isAttached()) {
            return notReady("its primary %s is unreachable, so there is nothing to clone".formatted(instance));
        }
        var building = begun(
                new HostOrder(context.ids().next(), Optional.empty(), Optional.of(spec.id()), true), Phase.BUILDING);
        var isBuilt = context.state()
                .instance(spec.id())
                .filter(built -> built.spec().address().equals(spec.address()))
                .isPresent();
        return isBuilt ? accepted(building) : after(new ClusterCommand.AddInstance(spec), building);
    }

    private Decision undrain() {
        return work().filter(work -> work.phase() == Phase.DRAINED && work.awaitsOperator())
                .map(work -> accepted(begun(
                        new HostOrder(context.ids().next(), Optional.empty(), Optional.empty(), false),
                        Phase.RETURNING)))
                .or(this::busy)
                .orElseGet(() -> nothingToDo("the host of %s is not drained"));
    }

    private Decision after(ClusterCommand command, HostWork next) {
        var decision = decider.decideAutomatic(context, command, "the host of %s is drained".formatted(instance));
        return decision instanceof Decision.Accepted(var _, var events)
                ? new Decision.Accepted(
                        Optional.of(next.order().operation()),
                        Stream.concat(events.stream(), HostProgress.changed(context, need().member(), next).stream())
                                .toList())
                : decision;
    }

    private Optional<Decision> obstacle(HostOrder order) {
        if (context.state().leader().isEmpty()) {
            return Optional.of(notReady("it has no leader yet"));
        }
        if (context.state().majorUpgrade().isPresent()) {
            return Optional.of(notReady("its major upgrade has not ended"));
        }
        if (order.successor().isPresent()
                && !need().member().integrityOrNone().jobs().isEmpty()
                && !context.isLost(instance)) {
            return Optional.of(notReady(instance + " has a check, a drill or a branch"));
        }
        if (order.job().isPresent() && !ClusterCondition.hasStablePrimary(context.state())) {
            return Optional.of(notReady("it has no healthy primary"));
        }
        return need().obstacle().filter(_ -> !order.force()).map(this::notReady);
    }

    /** An agent of an earlier release would neither stop its server nor let it return. */
    private Optional<Decision> unsurveyed() {
        var node = context.observed().node(instance);
        return node.currentReport()
                .filter(report -> report.postgres().state() == PostgresReport.ServerState.RUNNING
                        && node.storage().integrityOrNone().software().isEmpty()
                        && !work().orElseThrow().order().force())
                .map(_ -> notReady("the agent of %s has not reported on its host yet".formatted(instance)));
    }

    /** Without the record of a host that its patch has broken, the next host would get the same patch. */
    public Optional<Decision> underMaintenance() {
        return work().filter(work -> work.order().job().isPresent()
                        && work.phase().isOutOfService()
                        && work.failure().isEmpty())
                .map(_ -> notReady(
                        "the host of %s is being maintained; run `matriarch host abort` first".formatted(instance)));
    }

    private Optional<Decision> busy() {
        return work().filter(work -> work.phase() != Phase.ENDED)
                .map(work -> new Decision.Refused(new Refusal.Busy(
                        "the %s of %s".formatted(work.order().kind().replace('-', ' '), instance),
                        work.order().operation())));
    }

    private HostWork begun(HostOrder order, Phase phase) {
        return new HostWork(order, phase, context.now(), Optional.empty(), Optional.empty());
    }

    private HostDependency need() {
        return new HostDependency(context, context.state().instance(instance).orElseThrow());
    }

    private Optional<HostWork> work() {
        return need().member().hostOrNone().work();
    }

    private Decision accepted(HostWork next) {
        return new Decision.Accepted(
                Optional.of(next.order().operation()), HostProgress.changed(context, need().member(), next));
    }

    private Decision notReady(String why) {
        return new Decision.Refused(new Refusal.NotReady(context.state().name(), why));
    }

    private Decision nothingToDo(String format) {
        return new Decision.Refused(new Refusal.NothingToDo(format.formatted(instance)));
    }
}
