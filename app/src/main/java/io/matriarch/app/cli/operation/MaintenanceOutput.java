package io.matriarch.app.cli.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.app.cli.shell.EventPrinter;
import io.matriarch.app.cli.shell.PlanText;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints the plan or the result of a command.
 *
 * @param dryRun whether the operation is a rehearsal
 * @param nothingToDo what an answer without events means
 */
public record MaintenanceOutput(Shell shell, ClusterName cluster, boolean json, boolean dryRun, String nothingToDo) {

    /** For the footer of {@code --help}. */
    public static final String JSON_HELP =
            "JSON output is {cluster, status, operation, schedule, plans, events}, in a dry run with destroys; status is dry-run, nothing-to-do, scheduled, started or completed.";

    public void plan(AnswerBody answer) {
        answer.warning().ifPresent(warning -> shell.warn("matriarch: warning: " + warning));
        if (json || answer.events().isEmpty()) {
            print(answer, "dry-run");
        } else {
            tell(answer.events());
        }
        sayDestroys(answer);
    }

    private void sayDestroys(AnswerBody answer) {
        if (!json) {
            PlanText.lines(answer.plans().orElse(List.of()), true).forEach(shell::say);
            DestroysText.lines(destroys(answer)).forEach(shell::say);
        }
    }

    /** The rehearsal of a major upgrade finds the slots that would be lost after its command was answered. */
    private Optional<List<DestructionBody>> destroys(AnswerBody answer) {
        var slots = answer.events().stream()
                .flatMap(event -> EventBody.read(event).stream())
                .flatMap(event -> event instanceof MajorUpgradeStepEnded ended
                        ? ended.result().lostSlots().stream()
                        : Stream.empty())
                .map(slot -> new Destruction(
                        Destruction.Kind.SLOT, "replication slot %s, which cannot carry over".formatted(slot)))
                .toList();
        return answer.destroys()
                .map(known -> Stream.concat(known.stream(), DestructionBody.of(cluster, slots).stream())
                        .toList());
    }

    private void tell(List<JsonNode> events) {
        var printer = new EventPrinter(shell);
        for (var event : events) {
            if (EventBody.read(event).orElse(null) instanceof ScheduleCreated created) {
                shell.say("dry run: would schedule a %s for %s"
                        .formatted(created.what().words(), created.due()));
            } else {
                printer.print("dry run: ", event);
            }
        }
    }

    /**
     * @param answer with all events that were followed
     * @param waited whether its operation was followed to a successful end
     */
    public void result(AnswerBody answer, boolean waited) {
        if (schedule(answer).isPresent()) {
            print(answer, "scheduled");
        } else if (waited || answer.operation().isEmpty()) {
            print(answer, dryRun ? "dry-run" : "completed");
            if (dryRun) {
                sayDestroys(answer);
            }
        } else {
            print(answer, "started");
        }
    }

    private void print(AnswerBody answer, String status) {
        if (json) {
            var node = WireJson.lenient()
                    .createObjectNode()
                    .put("cluster", cluster.value())
                    .put("status", answer.events().isEmpty() ? "nothing-to-do" : status)
                    .put("operation", answer.operation().orElse(null))
                    .put(
                            "schedule",
                            schedule(answer)
                                    .filter(_ -> status.equals("scheduled"))
                                    .orElse(null));
            destroys(answer)
                    .filter(_ -> !status.equals("started"))
                    .ifPresent(all -> node.set("destroys", WireJson.lenient().valueToTree(all)));
            answer.plans()
                    .filter(all -> !all.isEmpty())
                    .ifPresent(all -> node.set("plans", WireJson.lenient().valueToTree(all)));
            node.putArray("events").addAll(answer.events());
            shell.say(node.toPrettyString());
        } else if (answer.events().isEmpty()) {
            shell.say("nothing to do: " + nothingToDo);
        }
    }

    private static Optional<String> schedule(AnswerBody answer) {
        return answer.events().stream()
                .flatMap(event -> EventBody.read(event).stream())
                .flatMap(event -> event instanceof ScheduleCreated created
                        ? Stream.of(created.schedule().value())
                        : Stream.empty())
                .findFirst();
    }
}
