package io.matriarch.agent.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WAL in one archive directory, as runs of segments. A subdirectory holds 4 GiB; older ones are listed again only in turn. Not thread-safe. */
final class WalListing {

    private static final Logger LOG = LoggerFactory.getLogger(WalListing.class);
    private static final Pattern SUBDIRECTORY = Pattern.compile("[0-9A-F]{16}");
    private static final Pattern SEGMENT =
            Pattern.compile("([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})-[0-9a-f]{40}(?:\\.(?:gz|bz2|lz4|zst))?");
    private static final int PER_REFRESH = 8;

    /** With this many new subdirectories, the whole archive is listed in one call. */
    private static final int MANY = 64;

    /** Each file is a field name, and Jackson would keep those in a table. */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build());

    private final BackrestRepository repository;
    private final String directory;
    private final long segmentsPerSubdirectory;

    /** The one that was listed longest ago first. */
    private final LinkedHashMap<String, List<SystemArchive.WalRun>> subdirectories = new LinkedHashMap<>();

    private final SortedMap<Timeline, History> histories = new TreeMap<>();
    private final List<Timeline> unreadableHistories = new ArrayList<>();

    /** Each history repeats the forks of its ancestors; they are stored once. */
    private final Map<SystemArchive.Fork, SystemArchive.Fork> forks = new HashMap<>();

    /** @param file its size and time, by which a replaced placeholder is noticed */
    private record History(JsonNode file, List<SystemArchive.Fork> forks) {}

    WalListing(BackrestRepository repository, String directory, long segmentBytes) {
        this.repository = repository;
        this.directory = directory;
        segmentsPerSubdirectory = (1L << 32) / segmentBytes;
    }

    void refresh() throws IOException {
        var entries = repository.list(directory);
        subdirectories.keySet().removeIf(name -> !entries.has(name));
        histories.keySet().removeIf(timeline -> !entries.has(TimelineHistory.fileName(timeline)));
        unreadableHistories.clear();
        entries.forEachEntry(
                (name, file) -> TimelineHistory.timelineOf(name).ifPresent(timeline -> readHistory(timeline, file)));
        var names = newestFirst(entries);
        if (names.size() - subdirectories.size() >= MANY) {
            var found = runsBelow(directory);
            names.forEach(name -> subdirectories.put(name, found.getOrDefault(name, List.of())));
        }
        var due = Stream.of(
                        names.stream().filter(name -> !subdirectories.containsKey(name)),
                        names.stream()
                                .filter(name -> subdirectories.containsKey(name) && !isComplete(name))
                                .limit(PER_REFRESH),
                        subdirectories.keySet().stream().limit(PER_REFRESH))
                .flatMap(some -> some)
                .distinct()
                .sorted()
                .toList();
        for (var name : due) {
            subdirectories.putLast(name, runsIn(name));
        }
    }

    /** The runs from the subdirectory of that segment on, whatever the size of the archive before it. */
    List<SystemArchive.WalRun> runsFrom(long segment) throws IOException {
        var runs = new ArrayList<SystemArchive.WalRun>();
        for (var name : newestFirst(repository.list(directory))) {
            if (Long.parseLong(name, 8, 16, 16) >= segment / segmentsPerSubdirectory) {
                runs.addAll(runsIn(name));
            }
        }
        return joined(runs);
    }

    /** The name of the last segment. */
    Optional<String> newest() throws IOException {
        for (var name : newestFirst(repository.list(directory))) {
            var runs = runsIn(name);
            if (!runs.isEmpty()) {
                return Optional.of("%s%08X".formatted(name, runs.getLast().last() % segmentsPerSubdirectory));
            }
        }
        return Optional.empty();
    }

    private static List<String> newestFirst(JsonNode entries) {
        return entries.propertyStream()
                .map(Map.Entry::getKey)
                .filter(SUBDIRECTORY.asMatchPredicate())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private boolean isComplete(String name) {
        return subdirectories.getOrDefault(name, List.of()).stream()
                .anyMatch(run -> run.last() - run.first() + 1 == segmentsPerSubdirectory);
    }

    /** An unreadable file concerns only the restores that may have to follow its timeline. */
    private void readHistory(Timeline timeline, JsonNode file) {
        var known = histories.get(timeline);
        var path = directory + "/" + TimelineHistory.fileName(timeline);
        try {
            if (known == null || !known.file().equals(file)) {
                histories.put(
                        timeline,
                        new History(
                                file,
                                Timelines.forks(TimelineHistory.parse(timeline, repository.ask("repo-get", path)))
                                        .stream()
                                        .map(fork -> forks.computeIfAbsent(fork, _ -> fork))
                                        .toList()));
            }
        } catch (IOException | IllegalArgumentException e) {
            histories.remove(timeline);
            unreadableHistories.add(timeline);
            LOG.warn("cannot read {} in {}: {}", path, repository.name(), e.getMessage());
        }
    }

    private List<SystemArchive.WalRun> runsIn(String subdirectory) throws IOException {
        return runsBelow(directory + "/" + subdirectory).getOrDefault(subdirectory, List.of());
    }

    /** By subdirectory. pgBackRest sorts the names. */
    private Map<String, List<SystemArchive.WalRun>> runsBelow(String path) throws IOException {
        var runs = new HashMap<String, List<SystemArchive.WalRun>>();
        repository.stream(
                output -> {
                    var parser = JSON.createParser(output);
                    parser.nextToken();
                    for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                        parser.nextToken();
                        add(runs, name.substring(name.indexOf('/') + 1), parser.readValueAsTree());
                    }
                },
                "--output=json",
                "--recurse",
                "repo-ls",
                path);
        return runs;
    }

    private void add(Map<String, List<SystemArchive.WalRun>> runs, String file, JsonNode entry) {
        var name = SEGMENT.matcher(file);
        if (name.matches() && entry.path("size").asLong() > 0) {
            var number =
                    Long.parseLong(name.group(2), 16) * segmentsPerSubdirectory + Long.parseLong(name.group(3), 16);
            var at = Instant.ofEpochSecond(entry.path("time").asLong());
            Timelines.timelineOfHex(name.group(1))
                    .ifPresent(timeline -> append(
                            runs.computeIfAbsent(name.group(1) + name.group(2), _ -> new ArrayList<>()),
                            new SystemArchive.WalRun(timeline, number, number, at, at)));
        }
    }

    List<SystemArchive.WalRun> runs() {
        return subdirectories.values().stream().flatMap(List::stream).toList();
    }

    List<Timeline> unreadableHistories() {
        return List.copyOf(unreadableHistories);
    }

    /** A timeline's own file comes before what later ones say of it. */
    List<SystemArchive.Fork> forks() {
        return histories.values().stream()
                .flatMap(known -> known.forks().stream())
                .distinct()
                .toList();
    }

    static List<SystemArchive.WalRun> joined(List<SystemArchive.WalRun> runs) {
        var joined = new ArrayList<SystemArchive.WalRun>();
        runs.stream()
                .sorted(Comparator.comparing(SystemArchive.WalRun::timeline)
                        .thenComparingLong(SystemArchive.WalRun::first))
                .forEach(run -> append(joined, run));
        return joined;
    }

    private static void append(List<SystemArchive.WalRun> joined, SystemArchive.WalRun run) {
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
}
