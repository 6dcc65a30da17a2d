package io.matriarch.app.cli.site;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.InterruptMessage;
import io.matriarch.app.cli.shell.PlanText;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What the commands that change the direction of a pair have in common. */
abstract class SiteChangeCommand extends PlannedCommand {

    static final String JSON_HELP =
            "JSON output is {cluster, status, operation, token, plan, destroys, plans, events}; status is dry-run, nothing-to-do, started or completed.";

    private static final Duration POLL = Duration.ofMillis(500);

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Durations.class,
            description =
                    "Maximum time to wait for the operation, e.g. 90s (default: 10m). It continues on the server.")
    private Duration timeout = Duration.ofMinutes(10);

    @Option(names = "--no-wait", description = "Start the operation and return without waiting.")
    private boolean noWait;

    private final String action;
    private final Duration retryFor;
    private List<String> plan = List.of();
    private Optional<List<DestructionBody>> destroys = Optional.of(List.of());
    private List<String> printed = List.of();
    private Optional<List<PlanBody>> plans = Optional.empty();

    record Result(
            String cluster,
            String status,
            Optional<String> operation,
            Optional<String> token,
            List<String> plan,
            Optional<List<DestructionBody>> destroys,
            Optional<List<PlanBody>> plans,
            List<JsonNode> events) {}

    /** @param retryFor how long a refusal that {@link #mayPass} is retried */
    SiteChangeCommand(Shell shell, String action, Duration retryFor) {
        super(shell);
        this.action = action;
        this.retryFor = retryFor;
    }

    abstract ClusterName cluster();

    /** @param preview whether it is a dry run */
    abstract Object request(boolean preview);

    String path() {
        return Paths.site(cluster()) + "/" + action;
    }

    boolean mayPass(CliFailure refusal) {
        return refusal.isTemporary();
    }

    /** Called after an accepted dry run. Returns what is printed before the command is sent. */
    List<String> prepare(ServerClient server, AnswerBody preview) {
        return List.of();
    }

    /** The cluster at which the operation begins. */
    ClusterName origin() {
        return cluster();
    }

    void follow(SiteFollower follower) {
        follower.followUntil(_ -> false);
    }

    /** Whether the standard output is kept for the token. */
    boolean printsToken() {
        return false;
    }

    /** Present if the command has nothing to do but to print it again. */
    Optional<String> issuedToken(ServerClient server) {
        return Optional.empty();
    }

    final Shell progress() {
        var shell = shell();
        return format().isJson() || printsToken() ? shell.onStderr() : shell;
    }

    @Override
    public final int run(ServerClient server) {
        var result = carryOut(server);
        format().show(shell(), result, () -> {
            if (isDryRun()) {
                progress().say("dry run: would be accepted");
            } else if (result.status().equals("nothing-to-do")) {
                progress().say("nothing to do: %s has done this already".formatted(cluster()));
            }
            result.token().filter(_ -> printsToken()).ifPresent(shell()::say);
        });
        return ExitCode.DONE;
    }

    private Result carryOut(ServerClient server) {
        var deadline = shell().deadline(retryFor);
        for (var first = true; ; first = false) {
            var issued = issuedToken(server);
            if (issued.isPresent()) {
                if (isDryRun()) {
                    progress().say(DestroysText.NOTHING);
                }
                return new Result(
                        cluster().value(),
                        "nothing-to-do",
                        Optional.empty(),
                        issued,
                        List.of(),
                        destroys,
                        plans,
                        List.of());
            }
            AnswerBody answer;
            try {
                answer = send(server);
            } catch (CliFailure refusal) {
                if (isDryRun() || !mayPass(refusal) || shell().isPast(deadline)) {
                    throw refusal;
                }
                if (first) {
                    shell().warn("waiting up to %d s: %s".formatted(retryFor.toSeconds(), refusal.sentence()));
                }
                shell().rest(POLL);
                continue;
            }

            return isDryRun()
                    ? new Result(
                            cluster().value(),
                            "dry-run",
                            Optional.empty(),
                            Optional.empty(),
                            plan,
                            destroys,
                            plans,
                            answer.events())
                    : await(server, answer);
        }
    }

    /** A dry run goes first, because its refusal is no event in the journal. */
    private AnswerBody send(ServerClient server) {
        var path = path();
        var preview = server.post(path, request(true), AnswerBody.class);
        plans = preview.plans();
        plan = prepare(server, preview);
        destroys = preview.destroys();
        var lines = Stream.concat(plan.stream().map(line -> "plan: " + line), DestroysText.lines(destroys).stream())
                .toList();
        if (!lines.equals(printed)) {
            printed = lines;
            lines.forEach(progress()::say);
        }
        if (isDryRun()) {
            preview.warning().ifPresent(warning -> shell().warn("matriarch: warning: " + warning));
            PlanText.lines(plans.orElse(List.of()), true).forEach(progress()::say);
            return preview;
        }
        return post(server, path, request(false), AnswerBody.class);
    }

    private Result await(ServerClient server, AnswerBody answer) {
        var follower = new SiteFollower(server, progress(), timeout);
        follower.begin(origin(), answer);
        String status;
        if (answer.operation().isEmpty()) {
            status = answer.events().isEmpty() ? "nothing-to-do" : "completed";
        } else if (noWait) {
            status = "started";
        } else {
            status = InterruptMessage.during(
                    shell(), "the operation continues on the server; see matriarch operations", () -> {
                        follow(follower);
                        return "completed";
                    });
        }
        return new Result(
                cluster().value(),
                status,
                answer.operation(),
                follower.events()
                        .flatMap(event -> SiteFollower.tokenIn(event).stream())
                        .findFirst(),
                plan,
                destroys,
                plans,
                follower.printed());
    }
}
