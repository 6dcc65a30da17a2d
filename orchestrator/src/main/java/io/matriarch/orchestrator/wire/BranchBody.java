package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.job.JobOperation;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A branch.
 *
 * @param phase {@code open} once it accepts connections
 * @param at the time of its data
 * @param connection a libpq URI without user and database
 */
@Schema("Branch")
@JsonNaming(SnakeCaseStrategy.class)
public record BranchBody(
        String id,
        @Is(ClusterName.class) String cluster,
        @Is(InstanceId.class) String instance,
        String phase,
        Instant at,
        String host,
        Optional<Integer> port,
        Optional<String> connection,
        Optional<Instant> expiresAt) {

    public static List<BranchBody> all(DecisionContext context) {
        return JobOperation.in(context)
                .flatMap(operation -> operation.running().job().work() instanceof SideJob.Branch branch
                        ? Stream.of(of(operation, branch))
                        : Stream.empty())
                .toList();
    }

    private static BranchBody of(JobOperation operation, SideJob.Branch branch) {
        var address = operation
                .context()
                .state()
                .instance(operation.host())
                .orElseThrow()
                .spec()
                .address();
        var open = operation.running().open();
        var at = branch.restoration().map(RestoreSpec::target).orElse(null) instanceof RecoveryTarget.Moment(var moment)
                ? moment
                : operation.running().job().startedAt();
        return new BranchBody(
                operation.id().value(),
                operation.host().cluster().value(),
                operation.host().value(),
                operation.progress().phase(),
                at,
                address.value(),
                open.map(IntegrityState.OpenBranch::port),
                open.map(where -> "postgresql://%s:%d".formatted(address.inUrl(), where.port())),
                open.map(IntegrityState.OpenBranch::expiresAt));
    }
}
