package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.decision.OperationStatus;
import io.matriarch.orchestrator.explain.OperationRequests;
import io.matriarch.orchestrator.request.AbortRequest;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The operations in progress. */
@Schema("RunningOperations")
public record OperationsBody(List<Running> operations) {

    /**
     * An operation in progress, and the commands that end it.
     *
     * @param since when the phase began
     * @param ageSeconds since its request, or else since the phase began
     * @param requestedBy the caller; absent if Matriarch started it
     * @param blockedBy why it cannot go on until a host returns or an operator acts
     * @param atDeadline what happens then
     * @param exits each would be accepted now
     */
    @Schema("RunningOperation")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Running(
            @Is(ClusterName.class) String cluster,
            String id,
            String kind,
            String description,
            String phase,
            Instant since,
            long ageSeconds,
            Optional<String> requestedBy,
            String waitsFor,
            Optional<String> blockedBy,
            Instant deadline,
            String atDeadline,
            boolean overdue,
            List<Exit> exits) {

        /** Its age counts from its request, or else from the start of its phase. */
        public static Running of(
                ClusterView view,
                OperationStatus status,
                Map<OperationId, OperationRequests.Request> requests,
                Instant now) {
            var progress = status.progress();
            var request = Optional.ofNullable(requests.get(status.id()));
            var age =
                    Duration.between(request.map(OperationRequests.Request::at).orElse(progress.since()), now);
            var exits = status.exits().stream()
                    .map(exit -> new Exit(
                            exit.line(),
                            exit.loses(),
                            exit.command() instanceof ClusterCommand.Abort abort
                                    ? Optional.of(new AbortRequest(abort.operation(), Optional.of(abort.force())))
                                    : Optional.empty()))
                    .toList();
            return new Running(
                    view.state().name().value(),
                    status.id().value(),
                    status.kind(),
                    status.title(),
                    progress.phase(),
                    progress.since(),
                    Math.max(0, age.toSeconds()),
                    request.map(known -> known.by().caller()),
                    progress.waitsFor(),
                    view.live()
                            .flatMap(LiveInputs::absences)
                            .map(absences -> absences.blocked().get(status.id().value())),
                    progress.deadline(),
                    progress.atDeadline(),
                    status.overdue(),
                    exits);
        }
    }

    /**
     * A command that ends an operation.
     *
     * @param abort its request, if it is an abort
     */
    @Schema("OperationExit")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Exit(String command, String loses, Optional<AbortRequest> abort) {}
}
