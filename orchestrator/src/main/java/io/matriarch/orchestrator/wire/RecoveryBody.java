package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.recovery.RestorableRange;
import io.matriarch.core.recovery.RestorePlanner;
import io.matriarch.orchestrator.risk.BackupCopies;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * What can be restored, by the repositories as they are now.
 *
 * @param backups oldest first, unusable ones included
 * @param problems the hosts and repositories that could not be read
 * @param omitted how many older backups a repository has that are not listed; absent if none
 * @param copies absent unless the repository is a directory on each host
 */
@Schema("Recovery")
public record RecoveryBody(
        List<Range> ranges,
        List<Stored> backups,
        List<String> problems,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> omitted,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupCopies> copies) {

    /**
     * @param repository repo1, repo2, or former-HASH for one that is no longer declared
     * @param instance a host that can read it
     */
    @Schema("RestorableRange")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Range(
            Instant from,
            Instant until,
            int timeline,
            int majorVersion,
            String repository,
            @Is(InstanceId.class) String instance) {}

    /**
     * A backup.
     *
     * @param repository repo1, repo2, or former-HASH for one that is no longer declared
     * @param problem why it is unusable
     * @param gapFrom the missing WAL file at which recovery from it ends, although the archive has later ones
     * @param copiedFrom the instance whose files it has
     * @param whyNoStandby why the primary was copied although a standby is declared
     */
    @Schema("StoredBackup")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Stored(
            BackupBody backup,
            String repository,
            int timeline,
            int majorVersion,
            Optional<String> problem,
            Optional<String> gapFrom,
            @Is(InstanceId.class) Optional<String> copiedFrom,
            Optional<String> whyNoStandby) {}

    public static RecoveryBody of(RestorePlanner planner, ClusterView view, Instant now) {
        var ranges = RestorableRange.of(planner).stream()
                .map(range -> new Range(
                        range.from(),
                        range.until(),
                        range.plan().path().timeline().value(),
                        range.plan().archive().major(),
                        range.plan().repository(),
                        range.plan().host().value()))
                .toList();
        var known = new HashSet<String>();
        var backups = planner.backups().stream()
                .filter(plan -> known.add(plan.repository() + plan.backup()))
                .sorted(Comparator.comparing(plan -> plan.backup().endedAt()))
                .map(plan -> new Stored(
                        BackupBody.of(plan.host().value(), plan.backup()),
                        plan.repository(),
                        plan.stored().timeline().value(),
                        plan.archive().major(),
                        plan.problem(),
                        Optional.of(plan.missing()).filter(_ -> plan.endsInGap()),
                        plan.stored().source(),
                        plan.stored().whyNoStandby()))
                .toList();
        var omitted = planner.catalogs().values().stream()
                .flatMap(catalog -> catalog.repositories().stream())
                .flatMap(repository -> repository.omitted().stream())
                .max(Comparator.naturalOrder());
        return new RecoveryBody(ranges, backups, planner.problems(), omitted, BackupCopies.of(view, now));
    }
}
