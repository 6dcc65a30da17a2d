package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.PlanText;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.orchestrator.wire.AnswerBody;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A command that changes a cluster. With {@code --dry-run} it only fetches its plan. Typed at a terminal, it shows a plan that does harm,
 * asks, and is then bound to that plan. A script is never asked, and gets the plan's warnings on stderr.
 */
public abstract class PlannedCommand extends ChangeCommand {

    /** A script that is taken for a person must not wait for ever. */
    private static final Duration FOR_ANSWER = Duration.ofMinutes(10);

    @Option(
            names = "--dry-run",
            description = "Show the plan, and do not carry it out. Exits with 1 if the command would be refused.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before a harmful step. Only a command that is typed at a terminal asks.")
    private boolean yes;

    @Mixin
    private final OutputOption format = new OutputOption();

    private final SortedSet<String> agreed = new TreeSet<>();

    protected PlannedCommand(Shell shell) {
        super(shell);
    }

    public final boolean isDryRun() {
        return dryRun;
    }

    public final OutputOption format() {
        return format;
    }

    /** Where text for people goes. */
    public final Shell forText() {
        return format.isJson() ? shell().onStderr() : shell();
    }

    /** For the few commands that a script has to confirm too. */
    public final void requireConsent(String otherwise) {
        if (lacksConsent()) {
            throw CliFailure.usage(otherwise);
        }
    }

    /** Whether it is run by a script, without {@code --yes}. */
    public final boolean lacksConsent() {
        return !dryRun && !yes && shell().terminal().keyboard().isEmpty();
    }

    public final <T extends Planned> T post(ServerClient server, String path, Object body, Class<T> type) {
        return send(server, path, target -> server.post(target, body, type));
    }

    public final AnswerBody delete(ServerClient server, String path) {
        return send(server, path, target -> server.delete(target, AnswerBody.class));
    }

    /** The path of the dry run of a request. */
    public static String dryRunOf(String path) {
        return new Query(path).with("dryRun", true).toString();
    }

    /** Prints the plans of a dry run, unless the output is JSON. */
    public final void show(Planned answer) {
        if (!format.isJson()) {
            answer.plans().map(PlanText::whole).orElse(List.of()).forEach(shell()::say);
        }
    }

    private <T extends Planned> T send(ServerClient server, String path, Function<String, T> request) {
        if (dryRun) {
            return request.apply(dryRunOf(path));
        }
        review(server, () -> request.apply(dryRunOf(path)));
        var answer = request.apply(path);
        var plans = answer.plans().orElse(List.of());
        var warnings = answer instanceof AnswerBody one
                ? one.warning().stream()
                : plans.stream().flatMap(plan -> plan.warnings().stream());
        var harms = plans.stream()
                .flatMap(plan -> plan.harms().stream())
                .filter(harm -> !agreed.contains(harm.id()))
                .map(PlanBody.HarmBody::message);
        Stream.concat(warnings, harms).distinct().forEach(warning -> shell().warn("matriarch: warning: " + warning));
        return answer;
    }

    /** Asks if the command was typed and its plan has a harm that is not agreed yet. Later requests are held to what is agreed. */
    public final void review(ServerClient server, Supplier<Planned> preview) {
        var keyboard = shell().terminal().keyboard().filter(_ -> !yes && !dryRun);
        if (keyboard.isEmpty()) {
            return;
        }
        try {
            var plans = preview.get().plans().orElse(List.of());
            var harms = plans.stream()
                    .flatMap(plan -> plan.harms().stream())
                    .map(PlanBody.HarmBody::id)
                    .toList();
            if (!agreed.containsAll(harms)) {
                PlanText.whole(plans).forEach(shell()::say);
                ask(keyboard.get(), plans);
                agreed.addAll(harms);
            }
        } catch (CliFailure failure) {
            if (!failure.isRefusal()) {
                throw failure;
            }
            // Otherwise the command is sent to have its refusal recorded. If the cluster has changed meanwhile, it can
            // do no harm.
        }
        server.agree(agreed);
    }

    private void ask(Supplier<String> keyboard, List<PlanBody> plans) {
        var whole = plans.stream()
                .filter(plan ->
                        plan.harms().stream().anyMatch(harm -> harm.kind().equals("stops-cluster")))
                .map(PlanBody::cluster)
                .findFirst();
        shell().out()
                .print(whole.map("To go on, type the cluster's name, %s: "::formatted)
                        .orElse("Go on? [y/N] "));
        shell().out().flush();
        var answer = within(FOR_ANSWER, keyboard).strip();
        var isName = plans.stream().anyMatch(plan -> plan.cluster().equals(answer));
        if (!whole.map(answer::equals).orElse(isName || answer.matches("(?i)y|yes"))) {
            throw CliFailure.failed("not confirmed; nothing was changed");
        }
    }

    private static String within(Duration limit, Supplier<String> keyboard) {
        var line = new FutureTask<>(keyboard::get);
        Thread.ofPlatform().daemon().start(line);
        try {
            return line.get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException silence) {
            throw CliFailure.failed("no answer within %d minutes; nothing was changed. Pass --yes to skip the question"
                    .formatted(limit.toMinutes()));
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CliFailure.failed("interrupted");
        }
    }
}
