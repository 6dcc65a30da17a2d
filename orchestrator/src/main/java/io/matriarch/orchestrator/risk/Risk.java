package io.matriarch.orchestrator.risk;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.orchestrator.explain.DecisionReport;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What would happen if the primary's host were lost now.
 *
 * @param level {@code unknown} while the cluster is not observed
 * @param successor absent if there would be no automatic failover, or if that cannot be told now
 * @param ties other eligible standbys within 64 kB of the successor, which may as well be promoted
 * @param outageSeconds an estimate
 * @param lossBytes what the successor lacks now
 * @param lossAtMostBytes absent where nothing bounds the loss, which includes a {@code synchronous_commit} that is lowered or not known
 * @param findings the most severe first
 * @param candidates empty in the list of all clusters
 * @param lossNotes what else would or might be lost, such as unlogged tables; absent if there is nothing
 * @param backupCopies absent unless the repository is a directory on each host
 */
@Withers
@Schema("Risk")
@JsonNaming(SnakeCaseStrategy.class)
public record Risk(
        @Is(ClusterName.class) String cluster,
        @OneOf({"ok", "warning", "critical", "unknown"}) String level,
        @Is(InstanceId.class) Optional<String> primary,
        @Is(InstanceId.class) Optional<String> successor,
        @Is(InstanceId.class) List<String> ties,
        Optional<Double> outageSeconds,
        Optional<Long> lossBytes,
        Optional<Long> lossAtMostBytes,
        Optional<Long> rtoSeconds,
        Optional<Long> rpoBytes,
        List<Finding> findings,
        List<DecisionReport.Candidate> candidates,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Proof> lastProof,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SiteSummary> site,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> lossNotes,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupCopies> backupCopies)
        implements RiskBuilder.With {

    /**
     * The last drill that passed.
     *
     * @param at when the last drill that passed has ended
     * @param restoreSeconds to copy the backup and replay the WAL
     */
    @Schema("Proof")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Proof(
            Instant at, double ageSeconds, String backup, long bytes, long walBytes, double restoreSeconds) {}

    /**
     * A condition that would prevent or impair a failover or a restore.
     *
     * @param severity {@code critical} if commits wait, an access rule is bypassed, or it prevents an automatic failover or the writes after it, else {@code warning}
     */
    @Schema("Finding")
    public record Finding(
            String code, @OneOf({"critical", "warning"}) String severity, String message) {

        static Finding critical(String code, String message) {
            return new Finding(code, "critical", message);
        }

        static Finding warning(String code, String message) {
            return new Finding(code, "warning", message);
        }

        boolean prevents() {
            return severity.equals("critical");
        }
    }

    /** For a cluster that cannot be assessed now. */
    public static Risk unknown(ClusterName cluster, String why) {
        return new Risk(
                cluster.value(),
                "unknown",
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(Finding.warning("not-observed", why)),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Adds a finding to the risk of a cluster that cannot be assessed otherwise. */
    Risk despite(Finding known) {
        return with().level(known.severity())
                .findings(Stream.concat(Stream.of(known), findings.stream()).toList())
                .build();
    }

    /** The same without the verdicts. */
    public Risk withoutCandidates() {
        return withCandidates(List.of());
    }
}
