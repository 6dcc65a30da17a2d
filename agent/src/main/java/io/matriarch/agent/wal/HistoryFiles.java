package io.matriarch.agent.wal;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The timeline history files in pg_wal. PostgreSQL finds the newest timeline by probing consecutive numbers, so a number that is skipped has
 * a placeholder: an empty file, which is a timeline without ancestors that no running standby follows (ADR 23).
 */
public record HistoryFiles(Path data, ServerFiles files) {

    /** Writes the missing history files up to an upstream's timeline, as a WAL receiver would fetch them. */
    public void learn(TimelineHistory leader) throws IOException {
        for (var number = 2; number <= leader.current().value(); number++) {
            var timeline = new Timeline(number);
            var text = Timelines.textOf(leader, timeline);
            if (!Files.exists(of(timeline)) || (!text.isEmpty() && Files.size(of(timeline)) == 0)) {
                files.write(of(timeline), text);
            }
        }
    }

    /**
     * Makes the next promotion take {@code least} or a higher number. Files that a base backup has left out are written as well, for WAL
     * receivers ask for every number between their timeline and the primary's.
     */
    public void skipTo(Timeline least, TimelineHistory own) throws IOException {
        for (var number = 2; number < least.value(); number++) {
            var timeline = new Timeline(number);
            var file = of(timeline);
            if (!Files.exists(file)) {
                // A restore probes consecutive numbers in the archive, too.
                files.touch(statusOf(file, ".ready"));
                var text = Timelines.textOf(own, timeline);
                if (text.isEmpty()) {
                    files.touch(file);
                } else {
                    files.write(file, text);
                }
            }
        }
    }

    /**
     * Removes the placeholders above the newest timeline, left by a promotion that did not happen. A standby would not start with them,
     * and would not fetch the real history file of such a number.
     */
    public void dropUnusedPlaceholders() throws IOException {
        for (var file : all().reversed().values()) {
            if (Files.size(file) > 0) {
                return;
            }
            Files.deleteIfExists(statusOf(file, ".ready"));
            Files.deleteIfExists(statusOf(file, ".done"));
            Files.delete(file);
        }
    }

    /** The newest timeline that has a history. */
    public Timeline newest() throws IOException {
        return all().reversed().entrySet().stream()
                .filter(entry -> entry.getValue().toFile().length() > 0)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(TimelineHistory.first().current());
    }

    /** The highest number in use, placeholders included. */
    public Timeline highest() throws IOException {
        return all().reversed().keySet().stream()
                .findFirst()
                .orElse(TimelineHistory.first().current());
    }

    /** Without ancestors if there is no such file. */
    public TimelineHistory read(Timeline timeline) throws IOException {
        return TimelineHistory.parse(
                timeline,
                Files.exists(of(timeline)) ? Files.readString(of(timeline), StandardCharsets.ISO_8859_1) : "");
    }

    public void replace(TimelineHistory history) throws IOException {
        files.write(of(history.current()), Timelines.textOf(history, history.current()));
    }

    private SortedMap<Timeline, Path> all() throws IOException {
        var found = new TreeMap<Timeline, Path>();
        try (var entries = Files.newDirectoryStream(data.resolve("pg_wal"), "*.history")) {
            entries.forEach(
                    file -> TimelineHistory.timelineOf(file.getFileName().toString())
                            .ifPresent(timeline -> found.put(timeline, file)));
        }
        return found;
    }

    private static Path statusOf(Path file, String suffix) {
        return file.resolveSibling("archive_status").resolve(file.getFileName() + suffix);
    }

    private Path of(Timeline timeline) {
        return data.resolve("pg_wal").resolve(TimelineHistory.fileName(timeline));
    }
}
