package io.matriarch.orchestrator.activity;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.activity.SessionOrders;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.activity.SessionOrder.Action;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.state.SitePair;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Shows what runs and waits in a cluster, and ends one session. */
public final class ActivityResource {

    private static final Parameter STATEMENTS = Parameter.query(
            "statements", boolean.class, "Also the costliest statements of each member. Only for an admin.");
    private static final Parameter TABLES = Parameter.query(
            "tables",
            boolean.class,
            "Also the primary's tables with the most dead rows, and those nearest to wraparound.");

    private static final Parameter PID =
            Parameter.path("pid", int.class, "The session's process ID.").suchAs(4711);

    private final ClusterGateway gateway;
    private final Inspector inspector;
    private final Ticker ticker;
    private final Executor blocking;

    public ActivityResource(ClusterGateway gateway, Inspector inspector, Ticker ticker, Executor blocking) {
        this.gateway = gateway;
        this.inspector = inspector;
        this.ticker = ticker;
        this.blocking = blocking;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/activity", this::show)
                        .withContract(
                                Contract.of("What runs and waits on all members, with each session's real client.")
                                        .taking(STATEMENTS, TABLES)
                                        .returning(
                                                ActivityBody.class,
                                                "A member that cannot be read has `problems`. Only an admin gets statements.")),
                ending(Action.CANCEL, "Cancel the statement that one session is running."),
                ending(Action.TERMINATE, "Terminate one session, and roll its transaction back."));
    }

    private Route ending(Action action, String summary) {
        return Route.post(
                        "/v1/clusters/{name}/instances/{id}/sessions/{pid}/" + action.word(), call -> end(call, action))
                .requiring(ApiRole.OPERATOR)
                .withContract(Contract.of(summary)
                        .planned()
                        .taking(PID)
                        .returning(AnswerBody.class, "The session has got the signal, or this was a dry run."));
    }

    private CompletionStage<HttpResponse> show(Call call) {
        var isAdmin = call.checkParameters().caller().role().includes(ApiRole.ADMIN);
        var wanted = new ActivitySurvey.Wanted(isAdmin, call.flag(STATEMENTS), call.flag(TABLES));
        if (wanted.statements() && !isAdmin) {
            throw new Rejection(
                    Fault.FORBIDDEN,
                    "statements are shown only to an admin's token, because they can hold users' data");
        }
        return call.view(gateway)
                .thenCompose(view -> survey(call, view))
                .thenApplyAsync(
                        survey -> Responses.with(Responses.json(200, survey.all(wanted)), "Cache-Control", "no-store"),
                        blocking);
    }

    private CompletionStage<ActivitySurvey> survey(Call call, ClusterView view) {
        return SitePair.of(view.state().settings())
                .filter(pair -> pair.forwards() && call.caller().mayAccess(pair.peer()))
                .map(pair -> gateway.view(pair.peer()).exceptionally(_ -> Optional.empty()))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()))
                .thenApply(peer -> new ActivitySurvey(
                        inspector, ticker, view, peer.stream().toList()));
    }

    private CompletionStage<HttpResponse> end(Call call, Action action) {
        var instance = call.checkParameters().instance();
        var pid = (int) Call.number("pid", call.captures().getOrDefault("pid", ""), 1, Integer.MAX_VALUE);
        var by = call.attribution();
        Bodies.read(call, NoBody.class);
        return call.view(gateway).thenCompose(view -> {
            if (view.state().instance(instance).isEmpty()) {
                throw Rejection.of(new Refusal.NoSuchInstance(call.cluster(), instance));
            }
            return survey(call, view)
                    .thenApplyAsync(survey -> command(survey, instance, pid, action), blocking)
                    .thenCompose(command -> call.send(gateway, call.cluster(), command)
                            .thenCompose(answer -> {
                                var response = CommandResource.answer(call.cluster(), answer, by);
                                return call.isDryRun()
                                        ? CompletableFuture.completedStage(response)
                                        : signal(view, command).thenApply(_ -> response);
                            }));
        });
    }

    private static ClusterCommand.EndSession command(
            ActivitySurvey survey, InstanceId instance, int pid, Action action) {
        var server = survey.of(instance)
                .orElseThrow(() -> Rejection.of(new Refusal.NotReady(
                        instance.cluster(),
                        "the sessions of %s cannot be read: %s"
                                .formatted(instance, String.join("; ", survey.problemsOf(instance))))));
        var session = server.session(pid)
                .orElseThrow(() -> new Rejection(
                        Fault.NO_SUCH_RESOURCE, "%s shows no session with the process ID %d".formatted(instance, pid)));
        SessionOrders.refusal(instance, session, action).ifPresent(refusal -> {
            throw Rejection.of(refusal);
        });
        return SessionOrders.command(instance, session, action, server.at());
    }

    /** Called once the order is in the journal. */
    private CompletionStage<Void> signal(ClusterView view, ClusterCommand.EndSession command) {
        var session = command.order().session();
        return inspector
                .ask(view, command.instance(), new Inspection.End(command.order()))
                .thenAccept(result -> {
                    var outcome = result.answer()
                            .orElseThrow(() -> new Rejection(
                                    Fault.TIMED_OUT,
                                    "it is unknown whether %s has got the signal: %s"
                                            .formatted(session, result.problem().orElse(""))));
                    var failure = switch (outcome) {
                        case DONE -> Optional.<Rejection>empty();
                        case OUTDATED ->
                            Optional.of(Rejection.of(new Refusal.NothingToDo(session
                                    + " has got no signal, because it had ended or gone on to something else")));
                        case STILL_RUNS ->
                            Optional.of(
                                    new Rejection(
                                            Fault.TIMED_OUT,
                                            session
                                                    + " has got the signal, and has not exited within 2 s; it may wait for the disk or for its client"));
                    };
                    if (failure.isPresent()) {
                        throw failure.get();
                    }
                });
    }
}
