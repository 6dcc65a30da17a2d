package io.matriarch.orchestrator.backup;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What an operator has to know before a cluster takes its repositories over.
 *
 * @param repositories one sentence for each; recent WAL shows that the owner is alive
 * @param destroys what the cluster's retention deletes afterwards
 * @param problems why a repository is missing from the others
 */
public record StanzaTakeoverPlan(List<String> repositories, List<Destruction> destroys, List<String> problems) {

    /** @param catalog as the primary reads it */
    public static StanzaTakeoverPlan of(BackupSpec declared, BackupCatalog catalog, Instant now) {
        var sentences = new ArrayList<String>();
        var destroys = new ArrayList<Destruction>();
        var problems = new ArrayList<>(catalog.problem().stream().toList());
        var repositories = catalog.repositories();
        for (var number = 1; number <= Math.min(declared.repositories(), repositories.size()); number++) {
            var repository = repositories.get(number - 1);
            if (repository.problem().isPresent()) {
                problems.add(repository.name() + ": " + repository.problem().get());
                continue;
            }
            var backups = repository.archives().stream()
                    .flatMap(archive -> archive.backups().stream())
                    .map(stored -> new Retention.Stored(
                            stored.backup().label(), stored.backup().endedAt(), stored.damaged()))
                    .toList();
            sentences.add(sentence(repository, now)
                    + repository
                            .omitted()
                            .map("; %d older backups there are not listed, and can expire too"::formatted)
                            .orElse(""));
            if (BackrestOptions.expires(declared)) {
                destroys.addAll(Retention.of(BackrestOptions.repository(declared, number))
                        .destroysAfterTakeover(repository.name(), backups, now));
            }
        }
        return new StanzaTakeoverPlan(sentences, destroys, problems);
    }

    private static String sentence(BackupCatalog.Repository repository, Instant now) {
        return repository.archives().stream()
                .flatMap(archive -> archive.wal().stream())
                .map(SystemArchive.WalRun::lastArchivedAt)
                .max(Comparator.naturalOrder())
                .map(at -> "the newest WAL in %s was archived %s ago, at %s"
                        .formatted(
                                repository.name(),
                                Amounts.duration(at.isAfter(now) ? Duration.ZERO : Duration.between(at, now)),
                                at))
                .orElse(repository.name() + " has no backup with WAL");
    }
}
