package io.matriarch.orchestrator.backup;

import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.Retention;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the plan of a {@code pg_pitr} cluster says about its recovery. The agent chooses the backup again using the
 * timelines, which are not read here.
 */
final class OriginForecast {

    private OriginForecast() {}

    static String of(PitrSource origin, List<RepositoryCheck.Result> results) {
        var asked = origin.restoration();
        var replies = results.stream()
                .filter(result -> result.probe().stanza().equals(origin.cluster()))
                .flatMap(result ->
                        result.reply() instanceof RepositoryHosts.Reply.Tried tried ? Stream.of(tried) : Stream.empty())
                .toList();
        var archived =
                replies.stream().flatMap(reply -> reply.archivedAt().stream()).max(Comparator.naturalOrder());
        return replies.stream()
                .flatMap(reply -> reply.backups().stream())
                .filter(backup -> asked.backup().map(backup.label()::equals).orElse(!backup.damaged()))
                .filter(backup -> !(asked.target() instanceof RecoveryTarget.Moment(var at))
                        || backup.endedAt().isBefore(at))
                .max(Comparator.comparing(Retention.Stored::endedAt))
                .map(backup ->
                        "pg_pitr recovers %s to %s, from backup %s, which ended at %s, or an older one if that does not lead there%s"
                                .formatted(
                                        origin.cluster(),
                                        asked.target().sentence(),
                                        backup.label(),
                                        backup.endedAt(),
                                        archived.map("; the archive reaches %s"::formatted)
                                                .orElse("")))
                .orElse("no backup of %s was found that leads to %s, so pg_pitr may fail"
                        .formatted(origin.cluster(), asked.sentence()));
    }
}
