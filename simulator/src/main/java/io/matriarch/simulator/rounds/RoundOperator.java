package io.matriarch.simulator.rounds;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.lab.LabHost;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The operator of a round: gives its commands, and knows which writes they were told to discard. */
final class RoundOperator {

    private final Testbed bed;
    private final RoundPlan plan;
    private final RoundWaits progress;
    private final LabHost subject;
    private Discard afterRestorePoint = Discard.NOTHING;
    private boolean acceptedRollback;
    private String operation = "";

    RoundOperator(Testbed bed, RoundPlan plan, RoundWaits progress, LabHost subject) {
        this.bed = bed;
        this.plan = plan;
        this.progress = progress;
        this.subject = subject;
    }

    /** Does what the scenario builds on, without a fault, and then starts its operation. Returns the operation's id, if it has one. */
    String start() throws InterruptedException {
        var answer = switch (plan.scenario()) {
            case RESTART ->
                post(
                        "/instances/%s/restart"
                                .formatted(plan.victim() == RoundPlan.Victim.SUBJECT ? subject : bed.primary()),
                        Map.of());
            case REINIT -> post("/instances/%s/reinit".formatted(subject), Map.of());
            case ROLLING_RESTART -> post("/restart", Map.of("rolling", true));
            case PARAMETER_ROLLOUT -> {
                bed.declared = bed.declared.withOtherBuffers();
                yield apply();
            }
            case SWITCHOVER -> post("/switchover", Map.of("candidate", subject.toString()));
            case SCHEDULE -> post("/schedules/switchover", Map.of("at", "+4s"));
            case ROTATION -> post("/rotate", Map.of());
            case BACKUP -> post("/backups", Map.of("type", "full"));
            case RESTORE -> restore();
            case REMOVE -> remove();
            case ADD -> {
                complete(remove(), "instance-task-completed");
                yield apply();
            }
            case UPGRADE, UPGRADE_OFFLINE -> upgrade();
            case UPGRADE_CANCEL -> {
                var id = upgrade().path("operation").asText();
                progress.awaitEvent("UPGRADING");
                yield post("/abort", Map.of("operation", id));
            }
            case UPGRADE_ROLLBACK -> {
                complete(upgrade(), "major-upgrade-ended");
                yield rollBack();
            }
            case UPGRADE_CONFIRM -> {
                complete(upgrade(), "major-upgrade-ended");
                yield confirm();
            }
            case RELEASE -> post("/release", Map.of());
            case ADOPTION -> {
                complete(post("/release", Map.of()), "handover-ended");
                yield adopt();
            }
        };
        operation = answer.findPath("operation").asText();
        return operation;
    }

    /** Brings back a managed cluster of all members as declared, for the next round. Returns whether that took a command. */
    boolean finish() throws InterruptedException {
        var seen = bed.control.snapshot();
        if (seen.isEmpty()) {
            complete(adopt(), "handover-ended");
        } else if (seen.get().hasUnconfirmedUpgrade()) {
            complete(plan.scenario() == Scenario.UPGRADE_CONFIRM ? confirm() : rollBack(), "major-upgrade-ended");
        } else if (seen.get().cluster().rows().size() < Testbed.HOSTS || !hasDeclaredParameters()) {
            apply();
            progress.requireSettled("after apply");
            progress.await("the declared shared_buffers on all members", this::hasDeclaredParameters);
        } else {
            return false;
        }
        return true;
    }

    private boolean hasDeclaredParameters() {
        var declared = Optional.of(bed.declared.sharedBuffersMegabytes() + "MB");
        return bed.lab.hosts().stream()
                .allMatch(host -> host.ask("show shared_buffers").equals(declared));
    }

    /** Aborts the operation, with force if it is refused without. Returns what was done. */
    String abort(String id) {
        if (bed.control.send("POST", "/abort", Map.of("operation", id)).isAccepted()) {
            return "abort";
        }
        var announcesLoss = bed.control.operations().stream()
                .filter(running -> running.id().equals(id))
                .flatMap(running -> running.exits().stream())
                .anyMatch(
                        exit -> exit.command().contains("abort") && exit.loses().contains("writes since the upgrade"));
        var forced = bed.control.send("POST", "/abort", Map.of("operation", id, "force", true));
        if (forced.status() != 409) {
            forced.orThrow();
        }
        acceptedRollback |= announcesLoss && forced.isAccepted();
        return forced.isAccepted() ? "abort --force" : "abort, refused: " + forced.reason();
    }

    int takeExit(String command) throws InterruptedException {
        acceptedRollback |= command.contains("--force") || command.contains("--rollback");
        return bed.control.run(command);
    }

    /** A restore or rollback discards nothing unless it was requested and has taken effect. */
    Discard discard() {
        if (plan.scenario().upgrades() && acceptedRollback && bed.major(bed.primary()) == bed.software.oldMajor()) {
            return Discard.byRollback(bed.software.newMajor());
        }
        return succeeded(operation, "failover-completed") || succeeded(operation, "leader-promoted")
                ? afterRestorePoint
                : Discard.NOTHING;
    }

    private JsonNode restore() throws InterruptedException {
        complete(post("/backups", Map.of()), "instance-task-completed");
        var ticker = bed.lab.time().ticker();
        var before = ticker.nanos();
        var point = "write-" + bed.ledger.nextId();
        var timeline = bed.primary()
                .ask("select left(pg_walfile_name(pg_create_restore_point('%s')), 8)".formatted(point))
                .orElseThrow(() -> new InstallationFailure("the primary did not create a restore point"));
        afterRestorePoint = Discard.byRestore(Integer.parseInt(timeline, 16), before, ticker.nanos());
        progress.awaitWrite();
        return post("/restore", Map.of("to", "name", "target", point));
    }

    private JsonNode remove() throws InterruptedException {
        return send("DELETE", "/instances/%s?deleteData=true".formatted(subject), Map.of());
    }

    private JsonNode upgrade() throws InterruptedException {
        return post("/major-upgrade", Map.of("to", bed.software.newMajor(), "fallback", subject.toString()));
    }

    private JsonNode confirm() throws InterruptedException {
        return post("/major-upgrade/confirm", Map.of());
    }

    private JsonNode rollBack() throws InterruptedException {
        acceptedRollback = true;
        return post("/major-upgrade/rollback", Map.of());
    }

    private JsonNode apply() throws InterruptedException {
        return post("/v1/apply", inventory());
    }

    private JsonNode adopt() throws InterruptedException {
        bed.declared = bed.declared.forAdoption();
        return post("/v1/adopt", inventory());
    }

    private Map<String, String> inventory() {
        return Map.of("file", "inventory.yml", "text", bed.declared.inventory(bed.lab));
    }

    /** An operation that meets no fault has to succeed. */
    private void complete(JsonNode answer, String lastEvent) throws InterruptedException {
        var id = answer.findPath("operation").asText();
        progress.requireSettled("without a fault");
        if (!succeeded(id, lastEvent)) {
            throw new InstallationFailure("an operation failed without a fault: "
                    + eventsOf(id)
                            .reduce((_, last) -> last)
                            .map(JsonNode::toString)
                            .orElse(id));
        }
    }

    private boolean succeeded(String id, String type) {
        return eventsOf(id)
                .anyMatch(event -> event.path("type").asText().equals(type)
                        && event.path("succeeded").asBoolean(true)
                        && !event.hasNonNull("failure"));
    }

    private Stream<JsonNode> eventsOf(String id) {
        return progress.events()
                .filter(event -> event.path("operation").asText().equals(id));
    }

    private JsonNode post(String path, Map<String, ?> body) throws InterruptedException {
        return send("POST", path, body);
    }

    /** A new primary starts a backup by itself at some time, and a command that it holds up is given after it. */
    private JsonNode send(String method, String path, Map<String, ?> body) throws InterruptedException {
        progress.mark();
        var answer = bed.control.send(method, path, body);
        if (answer.status() == 409 && answer.reason().contains("backup")) {
            progress.requireSettled("during an automatic backup");
            progress.mark();
            answer = bed.control.send(method, path, body);
        }
        if (!answer.isAccepted()) {
            throw new InstallationFailure("%s %s was refused: %s".formatted(method, path, answer.reason()));
        }
        return answer.body();
    }
}
