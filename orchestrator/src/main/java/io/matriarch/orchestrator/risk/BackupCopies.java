package io.matriarch.orchestrator.risk;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which hosts have the backups of a repository that is a directory on each.
 *
 * @param hosts how many reachable ones have a backup with its WAL: the primary's, and each mirror that has been complete
 * @param mirrors of the promotable standbys
 */
@Schema("BackupCopies")
@JsonNaming(SnakeCaseStrategy.class)
public record BackupCopies(int hosts, List<Copy> mirrors) {

    /**
     * One standby's mirror.
     *
     * @param state {@code current} if it has had all that the primary has within the last 75 s; {@code unknown} if its agent has not said, or is unreachable
     * @param ageSeconds of one that is behind: since it last had everything; absent if it never had
     */
    @Schema("BackupMirror")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Copy(
            @Is(InstanceId.class) String instance,
            @OneOf({"current", "behind", "unknown"}) String state,
            Optional<Double> ageSeconds,
            Optional<String> problem) {

        String sentence() {
            return instance
                    + switch (state) {
                        case "current" -> " is current";
                        case "behind" ->
                            ageSeconds
                                            .map(age -> " is %s old".formatted(Amounts.duration(age)))
                                            .orElse(" is not complete yet")
                                    + problem.map(" (%s)"::formatted).orElse("");
                        default -> " is unknown";
                    };
        }
    }

    /** Empty unless each host is known to have a directory of its own. */
    public static Optional<BackupCopies> of(ClusterView view, Instant now) {
        var state = view.state();
        var declared = state.settings()
                .sidecars()
                .backups()
                .filter(_ -> !state.isStandby() && state.leader().isPresent());
        var states = view.archives().values().stream()
                .flatMap(archive -> archive.mirror().stream())
                .map(ArchiveReport.Mirror::state)
                .toList();
        var isMirrored = declared.flatMap(BackrestOptions::mirrored).isPresent();
        var isPerHost = declared.filter(
                        backups -> BackrestOptions.location(backups, 1).isEmpty() || !states.isEmpty())
                .isPresent();
        if (!isPerHost || states.contains(ArchiveReport.Mirror.State.SHARED)) {
            return Optional.empty();
        }
        var archives = new TreeMap<>(view.archives());
        view.rows().stream()
                .filter(row -> row.state().equals("unreachable"))
                .forEach(row -> archives.remove(row.instance()));
        var mirrors = state.instances().values().stream()
                .filter(member -> isMirrored
                        && !state.isLedBy(member.id())
                        && member.spec().role().mayBePromoted())
                .map(member -> copy(
                        member.id(),
                        Optional.ofNullable(archives.get(member.id())).flatMap(ArchiveReport::mirror),
                        now))
                .toList();
        var hosts = archives.entrySet().stream()
                .filter(own -> !own.getValue().backups().isEmpty())
                .filter(own -> state.isLedBy(own.getKey())
                        || own.getValue()
                                .mirror()
                                .filter(mirror -> mirror.state() == ArchiveReport.Mirror.State.CURRENT
                                        || mirror.completeAt().isPresent())
                                .isPresent())
                .count();
        return Optional.of(new BackupCopies((int) hosts, mirrors));
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
    private static Copy copy(InstanceId id, Optional<ArchiveReport.Mirror> mirror, Instant now) {
        return new Copy(
                id.value(),
                mirror.map(known -> known.state().name().toLowerCase(Locale.ROOT))
                        .orElse("unknown"),
                mirror.flatMap(ArchiveReport.Mirror::completeAt).map(at ->
                        (double) Math.max(0, Duration.between(at, now).toSeconds())),
                mirror.flatMap(ArchiveReport.Mirror::trouble));
    }

    public String sentence() {
        return "the backups are on %d %s".formatted(hosts, hosts == 1 ? "host" : "hosts")
                + mirrors.stream()
                        .map(mirror -> "; the mirror on " + mirror.sentence())
                        .collect(Collectors.joining());
    }
}
