package io.matriarch.agent.postgres.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.internal.wal.Timelines;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.backup.SystemArchive;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WAL in one archive directory, as runs of segments. A subdirectory holds 4 GiB; complete ones are listed again only in turn. Not thread-safe. */
final class WalListing {

    private static final Logger LOG = LoggerFactory.getLogger(WalListing.class);
    private static final Pattern SUBDIRECTORY = Pattern.compile("[0-9A-F]{16}");
    private static final Pattern SEGMENT =
            Pattern.compile("([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})-[0-9a-f]{40}(?:\\.(?:gz|bz2|lz4|zst))?");
    private static final int COMPLETE_PER_REFRESH = 8;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final BackrestRepository repository;
    private final String directory;
    private final long segmentsPerSubdirectory;

    /** The one that was listed longest ago first. */
    private final LinkedHashMap<String, List<SystemArchive.WalRun>> subdirectories = new LinkedHashMap<>();

    private final SortedMap<Timeline, History> histories = new TreeMap<>();

    /** @param file its size and time, by which a replaced placeholder is noticed */
    private record History(JsonNode file, TimelineHistory history) {}

    WalListing(BackrestRepository repository, String directory, long segmentBytes) {
        this.repository = repository;
        this.directory = directory;
        segmentsPerSubdirectory = (1L << 32) / segmentBytes;
    }

    void refresh() throws IOException {
        var entries = list(directory);
        subdirectories.keySet().removeIf(name -> !entries.has(name));
        histories.keySet().removeIf(timeline -> !entries.has(TimelineHistory.fileName(timeline)));
        var due = subdirectories.keySet().stream()
                .filter(this::isComplete)
                .limit(COMPLETE_PER_REFRESH)
                .toList();
        for (var entry : entries.properties()) {
            var name = entry.getKey();
            var timeline = TimelineHistory.timelineOf(name);
            if (timeline.isPresent()) {
                readHistory(timeline.get(), entry.getValue());
            } else if (SUBDIRECTORY.matcher(name).matches() && (!isComplete(name) || due.contains(name))) {
                subdirectories.putLast(name, runsIn(name));
            }
        }
    }

    private boolean isComplete(String name) {
        return subdirectories.getOrDefault(name, List.of()).stream()
                .anyMatch(run -> run.last() - run.first() + 1 == segmentsPerSubdirectory);
    }

    private JsonNode list(String path) throws IOException {
        return JSON.readTree(repository.ask("--output=json", "repo-ls", path));
    }

    /** An unreadable file concerns only the restores that follow its timeline. */
    private void readHistory(Timeline timeline, JsonNode file) {
        var known = histories.get(timeline);
        var path = directory + "/" + TimelineHistory.fileName(timeline);
        try {
            if (known == null || !known.file().equals(file)) {
                histories.put(
                        timeline, new History(file, TimelineHistory.parse(timeline, repository.ask("repo-get", path))));
            }
        } catch (IOException | IllegalArgumentException e) {
            histories.remove(timeline);
            LOG.warn("cannot read {} in {}: {}", path, repository.name(), e.getMessage());
        }
    }

    private List<SystemArchive.WalRun> runsIn(String subdirectory) throws IOException {
        var segments = new ArrayList<SystemArchive.WalRun>();
        for (var entry : list(directory + "/" + subdirectory).properties()) {
            var name = SEGMENT.matcher(entry.getKey());
            if (name.matches() && entry.getValue().path("size").asLong() > 0) {
                var number =
                        Long.parseLong(name.group(2), 16) * segmentsPerSubdirectory + Long.parseLong(name.group(3), 16);
                var at = Instant.ofEpochSecond(entry.getValue().path("time").asLong());
                Timelines.timelineOfHex(name.group(1))
                        .ifPresent(
                                timeline -> segments.add(new SystemArchive.WalRun(timeline, number, number, at, at)));
            }
        }
        return joined(segments);
    }

    List<SystemArchive.WalRun> runs() {
        return subdirectories.values().stream().flatMap(List::stream).toList();
    }

    /** A timeline's own file comes before what later ones say of it. */
    List<SystemArchive.Fork> forks() {
        return histories.values().stream()
                .flatMap(known -> Timelines.forks(known.history()).stream())
                .distinct()
                .toList();
    }

    static List<SystemArchive.WalRun> joined(List<SystemArchive.WalRun> runs) {
        var joined = new ArrayList<SystemArchive.WalRun>();
        for (var run : runs.stream()
                .sorted(Comparator.comparing(SystemArchive.WalRun::timeline)
                        .thenComparingLong(SystemArchive.WalRun::first))
                .toList()) {
            if (joined.isEmpty()
                    || !joined.getLast().timeline().equals(run.timeline())
                    || joined.getLast().last() + 1 < run.first()) {
                joined.add(run);
            } else if (joined.getLast().last() < run.last()) {
                var before = joined.removeLast();
                joined.add(new SystemArchive.WalRun(
                        run.timeline(), before.first(), run.last(), before.firstArchivedAt(), run.lastArchivedAt()));
            }
        }
        return joined;
    }
}
