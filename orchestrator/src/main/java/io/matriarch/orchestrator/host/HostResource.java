package io.matriarch.orchestrator.host;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.host.FleetHost;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.operation.Placements;
import io.matriarch.orchestrator.request.HostRequests;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.wal.Destruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Lists, drains, maintains and replaces hosts. A command only queues the work in the hosts' clusters. */
public record HostResource(
        ClusterGateway gateway,
        Optional<HostAccess> access,
        Placements placements,
        AsyncJournal journal,
        IdGenerator ids) {

    private static final int CHECKS_AT_ONCE = 64;
    private static final Fault REFUSED = new Fault(409, "not-ready", "Command refused");

    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/v1/hosts",
                                with((_, fleet) ->
                                        fleet.body(Optional.empty(), fleet.visible(), List.of(), Optional.empty())))
                        .checkingScope()
                        .withContract(Contract.of("List the hosts, with the progress of their maintenance.")
                                .returning(HostsBody.class, "The hosts.")),
                Route.post("/v1/hosts/drain", with(this::drain))
                        .checkingScope()
                        .requiring(ApiRole.OPERATOR)
                        .withContract(contract(
                                        "Move the primary, readers and etcd's leadership off a host, and stop its instance.")
                                .reading(HostRequests.Drain.class, "{\"host\":\"pg-test-2\"}")),
                Route.post("/v1/hosts/undrain", with(this::undrain))
                        .checkingScope()
                        .requiring(ApiRole.OPERATOR)
                        .withContract(contract("Return a drained host to service.")
                                .reading(HostRequests.Undrain.class, "{\"host\":\"pg-test-2\"}")),
                Route.post("/v1/hosts/maintain", with(this::maintain))
                        .checkingScope()
                        .withContract(contract("Drain, patch, reboot and return hosts in waves.")
                                .reading(HostRequests.Maintain.class, "{\"cluster\":\"pg-test\",\"reboot\":true}")),
                Route.post("/v1/hosts/replace", with(this::replace))
                        .checkingScope()
                        .withContract(
                                contract("Build a member on a prepared host, then remove the member of the old host.")
                                        .taking(Parameters.FORCE)
                                        .reading(
                                                HostRequests.Replace.class,
                                                "{\"host\":\"pg-test-2\",\"address\":\"10.0.0.9\"}")));
    }

    private static Contract contract(String summary) {
        return Contract.of(summary).planned().returning(HostsBody.class, "The hosts.");
    }

    /** {@code work} may block. */
    private Route.Handler with(BiFunction<Call, Fleet, HostsBody> work) {
        return call -> gateway.all()
                .thenCompose(views -> journal.async(() -> {
                    var states = views.stream().map(ClusterView::state).toList();
                    var etcds = access.map(hosts -> hosts.etcds().of(states)).orElse(List.of());
                    return Responses.json(
                            200,
                            work.apply(
                                    call.checkParameters(),
                                    new Fleet(call.caller(), states, FleetHost.of(states), etcds)));
                }));
    }

    private HostsBody drain(Call call, Fleet fleet) {
        var body = Bodies.read(call, HostRequests.Drain.class);
        var order = new HostOrder(
                ids.next(), Optional.empty(), Optional.empty(), body.force().orElse(false));
        return queue(
                call,
                fleet,
                List.of(fleet.named(body.host())),
                order,
                body.dryRun().orElse(false));
    }

    private HostsBody undrain(Call call, Fleet fleet) {
        var host = fleet.named(Bodies.read(call, HostRequests.Undrain.class).host());
        fleet.requireScope(host);
        return send(call, fleet, List.of(host), _ -> new HostRequest.Undrain(), false, List.of());
    }

    private HostsBody maintain(Call call, Fleet fleet) {
        var body = Bodies.read(call, HostRequests.Maintain.class);
        if (body.hosts().stream().flatMap(List::stream).anyMatch(Objects::isNull)) {
            throw Bodies.invalid("/hosts", "expected strings");
        }
        var named = body.hosts()
                .map(names ->
                        names.stream().map(fleet::named).map(FleetHost::id).toList());
        var hosts = fleet.visible().stream()
                .filter(host -> named.map(some -> some.contains(host.id())).orElse(true)
                        && body.cluster()
                                .map(host.cluster().name().value()::equals)
                                .orElse(true))
                .toList();
        if (hosts.isEmpty()
                || named.filter(some -> some.stream().distinct().count() > hosts.size())
                        .isPresent()) {
            throw new Rejection(
                    Fault.NO_SUCH_RESOURCE,
                    "no host is selected, or one is not in the given cluster; see `matriarch host list`");
        }
        var job =
                new HostJob(body.upgradePackages().orElse(false), body.reboot().orElse(false));
        return queue(
                call,
                fleet,
                hosts,
                new HostOrder(
                        ids.next(),
                        Optional.of(job),
                        Optional.empty(),
                        body.force().orElse(false)),
                body.dryRun().orElse(false));
    }

    /** Checks every host before it queues any. Consent covers only the hosts for which a risk is shown now. */
    private HostsBody queue(Call call, Fleet fleet, List<FleetHost> hosts, HostOrder order, boolean dryRun) {
        hosts.forEach(fleet::requireScope);
        var waves = new MaintenanceWaves(fleet.hosts(), fleet.etcds());
        var ofClusters = new TreeMap<InstanceId, String>();
        hosts.stream()
                .gather(Gatherers.mapConcurrent(CHECKS_AT_ONCE, host -> Map.entry(host.id(), check(call, host, order))))
                .forEach(found -> found.getValue().ifPresent(why -> ofClusters.put(found.getKey(), why)));
        var risks = Stream.concat(
                        ofClusters.values().stream(), hosts.stream().flatMap(host -> waves.obstacle(host).stream()))
                .distinct()
                .toList();
        if (!order.force() && !risks.isEmpty()) {
            throw new Rejection(REFUSED, String.join("; ", risks) + "; --force accepts that");
        }
        return send(
                call,
                fleet,
                hosts,
                host -> new HostRequest.Queue(new HostOrder(
                        order.operation(),
                        order.job(),
                        order.successor(),
                        ofClusters.containsKey(host.id()),
                        waves.obstacle(host).isPresent())),
                dryRun,
                risks);
    }

    /** Returns the cluster's obstacle if {@code force} can override it, and fails for any other. */
    private Optional<String> check(Call call, FleetHost host, HostOrder order) {
        Function<Boolean, CommandAnswer> preview = force -> ask(
                call,
                host,
                new HostRequest.Queue(new HostOrder(order.operation(), order.job(), order.successor(), force)),
                true);
        requireAccepted(preview.apply(true));
        access.filter(_ -> order.job().isPresent()).ifPresent(hosts -> {
            switch (hosts.programs().run(host, order.operation(), HostPrograms.Action.CHECK)) {
                case HostPrograms.Result.Done _, HostPrograms.Result.Running _ -> {}
                case HostPrograms.Result.Failed(var why) -> throw new Rejection(REFUSED, host.address() + ": " + why);
                case HostPrograms.Result.Unknown(var why) ->
                    throw new Rejection(REFUSED, host.address() + " is unreachable: " + why);
            }
        });
        return preview.apply(false) instanceof CommandAnswer.Refused(Refusal.NotReady(var _, var why, var _))
                ? Optional.of(why)
                : Optional.empty();
    }

    private HostsBody replace(Call call, Fleet fleet) {
        var body = Bodies.read(call, HostRequests.Replace.class);
        var old = fleet.named(body.host());
        fleet.requireScope(old);
        var address = Bodies.checked(
                "/address",
                placements
                        .resolved("/address", List.of(body.address()))
                        .toCompletableFuture()
                        .join()
                        .getFirst(),
                NodeAddress::new);
        if (!address.isOfOneMachine()) {
            throw Bodies.invalid("/address", "expected the unicast address of a host, not " + address);
        }
        var cluster = old.cluster();
        var next = cluster.name()
                .instance(cluster.instances().keySet().stream()
                                .mapToInt(InstanceId::seq)
                                .max()
                                .orElseThrow()
                        + 1);
        // A retry of a failed replacement continues with the member that it has built.
        var successor = old.work()
                .flatMap(work -> work.order().successor())
                .flatMap(cluster::instance)
                .filter(built -> built.spec().address().equals(address))
                .map(InstanceState::id)
                .orElse(next);

        return placements
                .ofInstance(
                        call.caller(),
                        new InstanceSpec(successor, address, DeclaredRole.REPLICA),
                        () -> journal.async(() -> send(
                                call,
                                fleet,
                                List.of(old),
                                _ -> new HostRequest.Replace(successor, address),
                                body.dryRun().orElse(false),
                                List.of())))
                .toCompletableFuture()
                .join();
    }

    /** Returns the hosts in their state after the request, also in a dry run. */
    private HostsBody send(
            Call call,
            Fleet fleet,
            List<FleetHost> hosts,
            Function<FleetHost, HostRequest> request,
            boolean dryRun,
            List<String> warnings) {
        var changed = new ArrayList<FleetHost>();
        var plans = new ArrayList<Plan>();
        var operation = Optional.<OperationId>empty();
        for (var host : hosts) {
            CommandAnswer answer;
            try {
                answer = ask(call, host, request.apply(host), dryRun);
            } catch (CompletionException unanswered) {
                // A 503 would say that nothing was done.
                throw operation.isEmpty()
                        ? unanswered
                        : new Rejection(
                                Fault.TIMED_OUT,
                                "%s did not answer; %d hosts are queued already, which `matriarch host abort` ends"
                                        .formatted(host.cluster().name(), changed.size()));
            }
            if (answer instanceof CommandAnswer.Refused(var refusal) && operation.isPresent()) {
                throw new Rejection(
                        Fault.of(refusal),
                        "%s; %d hosts are queued already, which `matriarch host abort` ends"
                                .formatted(refusal.sentence(), changed.size()));
            }
            var accepted = requireAccepted(answer);
            var state = host.cluster();
            for (var recorded : accepted.events()) {
                state = state.evolve(recorded.event());
            }
            changed.add(new FleetHost(state, state.instance(host.id()).orElseThrow()));
            operation = accepted.operation();
            accepted.plan().ifPresent(plans::add);
        }
        access.ifPresent(coordinator -> coordinator.wakeUp().release());
        var ofBackups = plans.stream().flatMap(plan -> plan.destroys().stream()).map(Destruction::what);
        return fleet.body(
                operation, changed, Stream.concat(warnings.stream(), ofBackups).toList(), PlanBody.all(plans.stream()));
    }

    private CommandAnswer ask(Call call, FleetHost host, HostRequest request, boolean dryRun) {
        return call.send(gateway, host.cluster().name(), new ClusterCommand.Host(host.id(), request, dryRun))
                .toCompletableFuture()
                .join();
    }

    private static CommandAnswer.Accepted requireAccepted(CommandAnswer answer) {
        return switch (answer) {
            case CommandAnswer.Accepted accepted -> accepted;
            case CommandAnswer.Refused(var refusal) -> throw Rejection.of(refusal);
        };
    }
}
