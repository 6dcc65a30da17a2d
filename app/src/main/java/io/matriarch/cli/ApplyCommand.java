package io.matriarch.cli;

import io.matriarch.http.wire.ApplyBody;
import io.matriarch.http.wire.ApplyRequest;
import io.matriarch.protocol.id.ClusterName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = "Converge on an inventory: print the plan, then progress until done.",
        footer = {
            "",
            "Examples:",
            "  matriarch apply inventory.yml --dry-run",
            "  matriarch apply inventory.yml --strict",
            "  matriarch apply inventory.yml --no-wait",
            "",
            "A file with anything wrong in it is refused whole, with every error. Instances that the file lacks are kept."
        })
final class ApplyCommand extends ClientCommand {

    private static final Duration REPAIR = Duration.ofSeconds(30);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    @Parameters(index = "0", paramLabel = "FILE", description = "An inventory in YAML.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path file;

    @Option(names = "--dry-run", description = "Only print the plan.")
    private boolean dryRun;

    @Option(names = "--strict", description = "Refuse an inventory with an unknown key, such as a misspelled one.")
    private boolean strict;

    @Option(names = "--no-wait", description = "Only begin it.")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "10m",
            converter = Durations.class,
            description = "Wait no longer, such as 90s or 10m; default: ${DEFAULT-VALUE}. The server goes on.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Duration timeout;

    ApplyCommand(Shell shell) {
        super(shell);
    }

    @Override
    int run(ServerClient server) {
        var text = InventoryFile.read(file);
        var request = new ApplyRequest(
                file.toString(),
                text,
                Optional.of(dryRun),
                Optional.of(NamedFiles.of(file, text)),
                Optional.of(strict).filter(on -> on));
        var plan = server.post(Paths.APPLY, request, ApplyBody.class);
        PlanStory.lines(plan).forEach(shell()::say);
        if (dryRun) {
            shell().say("nothing was changed");
        } else if (!noWait && !plan.clusters().isEmpty()) {
            await(server, request, plan);
        }
        return ExitCode.DONE;
    }

    private void await(ServerClient server, ApplyRequest request, ApplyBody plan) {
        var rows = Parting.during(shell(), "the server goes on; matriarch list shows how far it is", () -> {
            plan.clusters()
                    .forEach(cluster -> cluster.answer()
                            .filter(answer -> answer.operation().isPresent())
                            .ifPresent(answer -> new OperationStory(server, shell())
                                    .follow(new ClusterName(cluster.name()), answer, timeout)));
            var built = new BuildProgress(server, shell()).await(plan, timeout);
            awaitRepairs(server, request.asDryRun(), plan);
            return built;
        });
        shell().say("");
        rows.stream()
                .flatMap(row -> row.advice().orElse(List.of()).stream())
                .distinct()
                .forEach(advice -> shell().say("warning: " + advice));
        InstanceTable.lines(rows).forEach(shell()::say);
    }

    /** What was changed by hand is as declared again when nobody finds it any more. What cannot be repaired the progress has told. */
    private void awaitRepairs(ServerClient server, ApplyRequest question, ApplyBody plan) {
        var until = shell().deadline(REPAIR);
        var left = plan.repairs();
        while (!left.isEmpty() && !shell().isPast(until)) {
            shell().rest(LOOK_AGAIN);
            left = server.post(Paths.APPLY, question, ApplyBody.class).repairs();
        }
        left.forEach(what -> shell().say("note: not done yet: " + what));
    }
}
