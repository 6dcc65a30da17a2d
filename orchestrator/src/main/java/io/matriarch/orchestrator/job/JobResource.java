package io.matriarch.orchestrator.job;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.job.DrillHistory;
import io.matriarch.core.job.JobDecider;
import io.matriarch.orchestrator.backup.RestorePlanning;
import io.matriarch.orchestrator.explain.TimeArguments;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.JobRequests;
import io.matriarch.orchestrator.request.RequestLimits;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.BranchBody;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.job.SideJob;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Checks, drills and branches. */
public record JobResource(RestorePlanning planning) {

    private static final Parameter BRANCH = Parameter.path("id", String.class, "The id of the branch.");

    private static final Duration DEFAULT_TTL = Duration.ofHours(4);
    private static final Duration LONGEST_TTL = Duration.ofSeconds(RequestLimits.LONGEST_BRANCH_SECONDS);

    public List<Route> routes() {
        return List.of(
                Route.post("/v1/clusters/{name}/checks", this::check)
                        .requiring(ApiRole.OPERATOR)
                        .withContract(
                                Contract.command("Check tables, indexes and page checksums of one instance or of all.")
                                        .reading(JobRequests.Check.class, "{\"instance\":\"pg-test-2\"}")),
                Route.post("/v1/clusters/{name}/drills", this::drill)
                        .requiring(ApiRole.OPERATOR)
                        .withContract(Contract.command("Restore a copy from the repository, check it and delete it.")
                                .reading(JobRequests.Drill.class, "{\"backup\":\"oldest\"}")),
                Route.get("/v1/branches", this::allBranches)
                        .checkingScope()
                        .withContract(Contract.of("List the branches of all clusters.")
                                .returning(Reply.list(BranchBody.class, "The branches."))),
                Route.get(
                                "/v1/clusters/{name}/branches",
                                call -> planning.context(call.checkParameters().cluster())
                                        .thenApply(context -> Responses.json(200, BranchBody.all(context))))
                        .withContract(Contract.of("List the branches of a cluster.")
                                .returning(Reply.list(BranchBody.class, "The branches."))),
                Route.post("/v1/clusters/{name}/branches", this::branch)
                        .withContract(Contract.command("Restore a copy and keep it running on a port of its own.")
                                .reading(JobRequests.Branch.class, "{\"ttlSeconds\":3600}")),
                Route.delete("/v1/clusters/{name}/branches/{id}", this::drop)
                        .withContract(
                                Contract.command("Stop a branch and delete it.").taking(BRANCH)));
    }

    private CompletionStage<HttpResponse> check(Call call) {
        var body = Bodies.read(call.checkParameters(), JobRequests.Check.class);
        return send(
                call,
                new ClusterCommand.StartJob(
                        new SideJob.Check(),
                        body.instance().map(JobResource::instance),
                        body.dryRun().orElse(false)));
    }

    private CompletionStage<HttpResponse> drill(Call call) {
        var body = Bodies.read(call.checkParameters(), JobRequests.Drill.class);
        var host = body.instance().map(JobResource::instance);
        require(
                body.backup().map(List.of("newest", "oldest")::contains).orElse(true),
                "/backup",
                "expected newest or oldest");
        require(body.repository().map(List.of(1, 2)::contains).orElse(true), "/repository", "expected 1 or 2");
        return planning.context(call.cluster()).thenCompose(context -> {
            var next = new DrillHistory(context.state()).next();
            var drill = new SideJob.Drill(
                    body.backup().map("oldest"::equals).orElse(next.oldest()),
                    body.repository().orElse(next.repository()),
                    next.assertions());
            return startCopyOfPresent(
                    call,
                    context,
                    new ClusterCommand.StartJob(drill, host, body.dryRun().orElse(false)),
                    JobDecider.hosts(context));
        });
    }

    private CompletionStage<HttpResponse> branch(Call call) {
        var body = Bodies.read(call.checkParameters(), JobRequests.Branch.class);
        var ttl = body.ttlSeconds().map(Duration::ofSeconds).orElse(DEFAULT_TTL);
        require(
                ttl.isPositive() && ttl.compareTo(LONGEST_TTL) <= 0,
                "/ttlSeconds",
                "the TTL must be from 1 s to 30 days, not %d s".formatted(ttl.toSeconds()));
        require(
                body.port()
                        .map(port -> port >= RequestLimits.LOWEST_BRANCH_PORT && port <= RequestLimits.HIGHEST_PORT)
                        .orElse(true),
                "/port",
                "expected a port from 1024 to 65535");
        var asked = body.at()
                .map(this::target)
                .map(target -> RestoreSpec.to(target)
                        .acceptingInvalid(body.acceptInvalidDatabases().orElse(false)));
        var host = body.instance().map(JobResource::instance);
        boolean dryRun = body.dryRun().orElse(false);
        var command = new ClusterCommand.StartJob(new SideJob.Branch(asked, ttl, body.port()), host, dryRun);
        return planning.context(call.cluster()).thenCompose(context -> {
            var state = context.state();
            var hosts = JobDecider.hostsOfBranch(context).stream()
                    .filter(id -> host.map(id::equals).orElse(true))
                    .toList();
            if (asked.isEmpty()) {
                return startCopyOfPresent(call, context, command, hosts);
            }
            if (hosts.isEmpty() || state.settings().sidecars().backups().isEmpty()) {
                return send(call, command);
            }
            var query = new RestoreQuery(asked.get(), Optional.of(command.work()), false);
            return planning.planner(state, hosts, true, Optional.of(query))
                    .thenCompose(planner -> planning.feasiblePlan(state.name(), planner, query))
                    .thenCompose(plan -> send(
                            call,
                            new ClusterCommand.StartJob(
                                    new SideJob.Branch(asked.map(plan::pinned), ttl, body.port()),
                                    Optional.of(plan.host()),
                                    dryRun)));
        });
    }

    /**
     * Starts a copy of the current data on a host that can restore it. A drill starts even if no host can, so that its
     * failure is recorded.
     */
    private CompletionStage<HttpResponse> startCopyOfPresent(
            Call call, DecisionContext context, ClusterCommand.StartJob command, List<InstanceId> preferred) {
        if (RestorePlanning.decide(context, command) instanceof Decision.Refused) {
            return send(call, command);
        }
        var leader = context.state().leader().orElseThrow();
        var present =
                new RestoreSpec(new RecoveryTarget.EndOfWal(), Optional.empty(), Optional.of(leader.timeline()), false);
        var check = new RestoreQuery(present, Optional.of(command.work()), true);
        var hosts = Stream.concat(
                        new JobDecider(context, command).targets().stream(),
                        preferred.stream().filter(_ -> command.instance().isEmpty()))
                .distinct()
                .toList();
        var chosen = planning.gateway()
                .catalog(leader.instance(), true, Optional.empty())
                .thenCompose(_ -> planning.firstCapableHost(hosts, check))
                .thenApply(id -> new ClusterCommand.StartJob(command.work(), Optional.of(id), command.dryRun()));
        var failsOnRecord = command.work() instanceof SideJob.Drill && !command.dryRun() && !call.isDryRun();
        return (failsOnRecord ? chosen.exceptionally(_ -> command) : chosen).thenCompose(start -> send(call, start));
    }

    private RecoveryTarget target(String text) {
        return Optional.of(text)
                .filter(age -> age.matches("\\d+[a-z]+"))
                .flatMap(age -> TimeArguments.parse(age, planning.clock().instant()))
                .<RecoveryTarget>map(RecoveryTarget.Moment::new)
                .orElseGet(() -> Bodies.checked("/at", Optional.of(text), time -> RecoveryTarget.parse("time", time)));
    }

    private CompletionStage<HttpResponse> allBranches(Call call) {
        var caller = call.checkParameters().caller();
        return planning.gateway()
                .all()
                .thenApply(views -> Responses.json(
                        200,
                        views.stream()
                                .filter(view -> caller.mayAccess(view.state().name()))
                                .flatMap(view -> BranchBody.all(
                                        view.context(planning.clock().instant()))
                                        .stream())
                                .toList()));
    }

    private CompletionStage<HttpResponse> drop(Call call) {
        var id = call.captures().getOrDefault("id", "");
        var abort = CommandResource.withoutBody(call, new ClusterCommand.Abort(Optional.of(id), false));
        return planning.context(call.cluster()).thenCompose(context -> {
            if (BranchBody.all(context).stream().noneMatch(branch -> branch.id().equals(id))) {
                throw new Rejection(
                        Fault.NO_SUCH_RESOURCE, "%s has no branch '%s'".formatted(call.cluster(), SafeText.of(id)));
            }
            return send(call, abort);
        });
    }

    private CompletionStage<HttpResponse> send(Call call, ClusterCommand command) {
        return new CommandResource(planning.gateway()).execute(_ -> command).handle(call);
    }

    private static InstanceId instance(String name) {
        return Bodies.checked("/instance", name, InstanceId::parse);
    }

    private static void require(boolean holds, String path, String rule) {
        if (!holds) {
            throw Bodies.invalid(path, rule);
        }
    }
}
