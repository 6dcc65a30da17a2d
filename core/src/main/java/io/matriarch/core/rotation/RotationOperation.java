package io.matriarch.core.rotation;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationAbandoned;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.PasswordRotation;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** A rotation of the system passwords. */
public record RotationOperation(DecisionContext context, PasswordRotation.Step step, Instant since)
        implements Operation {

    public static Stream<RotationOperation> in(DecisionContext context) {
        return context.state().rotation().stream()
                .flatMap(rotation -> rotation.runningSince().stream()
                        .map(since -> new RotationOperation(context, rotation.step(), since)));
    }

    @Override
    public OperationId id() {
        return step.operation();
    }

    @Override
    public String kind() {
        return "rotation";
    }

    @Override
    public String title() {
        return "a password rotation";
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.ROTATION;
    }

    @Override
    public Progress progress() {
        var start = context.state()
                .leader()
                .map(Leadership::since)
                .filter(since::isBefore)
                .orElse(since);
        var deadline = context.deadline(start, RotationProgress.TIMEOUT);
        return step.switched()
                ? new Progress(
                        "switching",
                        since,
                        "the primary to change the passwords, and the agents to confirm",
                        deadline,
                        "it ends without the standbys that have not confirmed, or is aborted unless the primary has")
                : new Progress(
                        "distributing",
                        since,
                        "the agents to confirm that they know both passwords",
                        deadline,
                        "it is aborted, and no password is changed");
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.of(Ending.atOnce("nothing; " + outcome(), abandoned(Ending.BY_OPERATOR)));
    }

    PasswordRotationAbandoned abandoned(String why) {
        return new PasswordRotationAbandoned(id(), why + "; " + outcome(), context.now());
    }

    private String outcome() {
        return step.switched()
                ? "the new passwords stay, and the agents go on applying them"
                : "no password was changed";
    }
}
