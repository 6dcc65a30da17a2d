package io.matriarch.orchestrator.logical;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.ImportRequests;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.ImportBody;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.postgres.Secret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Starts, shows, verifies, switches and ends imports. */
public record ImportResource(ClusterGateway gateway, SecretStore secrets, AsyncJournal journal, InstantSource clock) {

    private static final String PATH = "/v1/clusters/{name}/imports";
    private static final int MOST_NAMES = 1_000;
    private static final int USUAL_JOBS = 4;
    private static final int USUAL_PAUSE_SECONDS = 10;

    public List<Route> routes() {
        return List.of(
                Route.get(
                                PATH,
                                call -> call.checkParameters()
                                        .view(gateway)
                                        .thenApply(view ->
                                                Responses.json(200, ImportBody.all(view.context(clock.instant())))))
                        .withContract(Contract.of("List the imports of a cluster.")
                                .returning(Reply.list(ImportBody.class, "The imports."))),
                Route.post(PATH, this::start)
                        .withContract(Contract.command(
                                        "Copy a database from another server and follow it, or only check that.")
                                .reading(
                                        ImportRequests.Start.class,
                                        "{\"from\":\"postgresql://app@db.example.com/shop\",\"password\":\"secret\"}")),
                naming(
                        "verify",
                        "Compare the rows of an imported database with its source.",
                        ImportRequest.Verify::new),
                Route.post(PATH + "/switch", execute(ImportResource::switchOver))
                        .withContract(Contract.command(
                                        "Close the source of an import, and open the database in this cluster.")
                                .reading(ImportRequests.Switch.class, "{}")),
                naming(
                        "finish",
                        "Remove the slot and the publication of an import that is switched.",
                        ImportRequest.Finish::new),
                naming(
                        "abort",
                        "End the command that runs on an import, or else the import.",
                        ImportRequest.Abort::new));
    }

    private Route naming(String action, String summary, Function<Optional<String>, ImportRequest> request) {
        return Route.post(
                        PATH + "/" + action,
                        execute(call -> request.apply(Bodies.read(call.checkParameters(), ImportRequests.Which.class)
                                .database())))
                .withContract(Contract.command(summary).reading(ImportRequests.Which.class, "{}"));
    }

    private Route.Handler execute(Function<Call, ImportRequest> reading) {
        return new CommandResource(gateway).execute(reading.andThen(ClusterCommand.ImportDatabase::new));
    }

    /** The password is stored under a new name, which is swept away unless the journal has it. */
    private CompletionStage<HttpResponse> start(Call call) {
        var body = Bodies.read(call.checkParameters(), ImportRequests.Start.class);
        var password = body.password().orElse("");
        if (!password.matches("[^\\x00\\r\\n]{0,1000}")) {
            throw Bodies.invalid("/password", "expected one line of at most 1000 characters");
        }
        var plan = new ImportPlan(
                Bodies.checked("/from", Objects.requireNonNullElse(body.from(), ""), LinkSource::parse),
                SecretNames.IMPORT + new RandomIds().next(),
                within("/jobs", body.jobs().orElse(USUAL_JOBS), ImportRequests.MOST_JOBS),
                names("/trust", body.trust().orElse(List.of())),
                names("/skipTables", body.skipTables().orElse(List.of())),
                names("/skipSchemas", body.skipSchemas().orElse(List.of())),
                body.acceptLocale().orElse(false),
                body.dryRun().orElse(false));
        return call.view(gateway)
                .thenCompose(_ -> journal.async(
                        () -> call.isDryRun() ? 0 : secrets.put(call.cluster(), plan.secret(), new Secret(password))))
                .thenCompose(_ -> execute(_ -> new ImportRequest.Start(plan)).handle(call));
    }

    private static ImportRequest switchOver(Call call) {
        var body = Bodies.read(call.checkParameters(), ImportRequests.Switch.class);
        var seconds = within(
                "/maxPauseSeconds",
                body.maxPauseSeconds().orElse(USUAL_PAUSE_SECONDS),
                ImportRequests.LONGEST_PAUSE_SECONDS);
        return new ImportRequest.Switch(
                body.database(),
                names("/ignoreRoles", body.ignoreRoles().orElse(List.of())),
                Duration.ofSeconds(seconds));
    }

    private static int within(String path, int value, int most) {
        if (value < 1 || value > most) {
            throw Bodies.invalid(path, "expected a number from 1 to %d, not %d".formatted(most, value));
        }
        return value;
    }

    private static List<String> names(String path, List<String> names) {
        if (names.size() > MOST_NAMES
                || !names.stream().allMatch(name -> name != null && name.matches("\\P{Cc}{1,127}"))) {
            throw Bodies.invalid(path, "expected at most %d names of 1 to 127 characters".formatted(MOST_NAMES));
        }
        return names;
    }
}
