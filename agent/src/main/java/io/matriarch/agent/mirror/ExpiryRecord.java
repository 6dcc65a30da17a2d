package io.matriarch.agent.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the primary's retention has deleted from a stanza. A mirror deletes that and nothing else, and no member copies it again. The file lies beside
 * {@code archive.info}, so that it ends with the stanza. Each line is the first and the last key of a range.
 */
final class ExpiryRecord {

    static final String PATH = "archive/expired";
    static final int WAL_NAME = 24;
    private static final int WAL_DIRECTORY_NAME = 16;

    /** By their first keys; none overlaps another. */
    private final TreeMap<String, String> ranges = new TreeMap<>();

    static ExpiryRecord of(StanzaDirectory stanza) throws IOException {
        var record = new ExpiryRecord();
        if (stanza.has(PATH)) {
            record.addLines(Files.readAllLines(stanza.resolve(PATH)));
        }
        return record;
    }

    void addLines(List<String> lines) {
        lines.stream()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 2)
                .forEach(words -> add(words[0], words[1]));
    }

    private void add(String first, String last) {
        var from = covers(first) ? Objects.requireNonNull(ranges.floorKey(first)) : first;
        var joined = ranges.subMap(from, true, last, true);
        var to = Stream.concat(Stream.of(last), joined.values().stream())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        joined.clear();
        ranges.put(from, to);
    }

    String text() {
        return ranges.entrySet().stream()
                .map(range -> range.getKey() + " " + range.getValue() + "\n")
                .collect(Collectors.joining());
    }

    void store(StanzaDirectory stanza) throws IOException {
        if (!ranges.isEmpty()) {
            stanza.files().update(stanza.resolve(PATH), text());
        }
    }

    private boolean covers(String key) {
        var range = ranges.floorEntry(key);
        return range != null && key.compareTo(range.getValue()) <= 0;
    }

    /** A backup also expires with the full backup that it depends on. */
    boolean hasBackup(String label) {
        return covers("backup/" + label) || covers("backup/" + label.replaceFirst("_.*", ""));
    }

    /** Whether a full backup has expired that is newer than {@code label}. */
    boolean isPast(String label) {
        return ranges.subMap("backup/" + label, false, "backup0", false).keySet().stream()
                .anyMatch(key -> key.endsWith("F"));
    }

    /** @param directory one of {@link StanzaDirectory#walDirectories} */
    boolean hasWal(String directory, String name) {
        return covers(walKey(directory, name));
    }

    private static String walKey(String directory, String name) {
        return directory.substring(0, directory.length() - WAL_DIRECTORY_NAME) + name.substring(0, WAL_NAME);
    }

    /** Its key is not its path, which would sort between segments. */
    boolean hasHistory(String path) {
        return covers("history/" + path);
    }

    /** The files of a stanza, to be compared after an expiry. */
    record Contents(List<String> labels, List<String> histories, SortedMap<String, BitSet> wal) {

        /** @param labels the backups that pgBackRest lists; it also removes damaged ones, which is no expiry */
        static Contents of(StanzaDirectory stanza, List<String> labels) throws IOException {
            var wal = new TreeMap<String, BitSet>();
            for (var directory : stanza.walDirectories()) {
                wal.put(directory, segments(stanza, directory));
            }
            return new Contents(labels, ExpiryRecord.histories(stanza), wal);
        }
    }

    private static BitSet segments(StanzaDirectory stanza, String directory) throws IOException {
        var numbers = new BitSet();
        stanza.names(directory, StanzaDirectory.WAL_FILE)
                .forEach(name -> numbers.set(Integer.parseInt(name, WAL_DIRECTORY_NAME, WAL_NAME, 16)));
        return numbers;
    }

    private static List<String> histories(StanzaDirectory stanza) throws IOException {
        var paths = new ArrayList<String>();
        for (var id : stanza.names("archive", StanzaDirectory.ARCHIVE_ID)) {
            stanza.names("archive/" + id, StanzaDirectory.HISTORY)
                    .forEach(name -> paths.add("archive/%s/%s".formatted(id, name)));
        }
        return paths;
    }

    /** Adds what the stanza had before an expiry, and has no longer. */
    void addExpired(Contents before, StanzaDirectory stanza) throws IOException {
        for (var label : before.labels()) {
            if (!stanza.has("backup/" + label)) {
                add("backup/" + label, "backup/" + label);
            }
        }
        for (var path : before.histories()) {
            if (!stanza.has(path)) {
                add("history/" + path, "history/" + path);
            }
        }
        var first = "";
        for (var directory : before.wal().entrySet()) {
            var left = segments(stanza, directory.getKey());
            var prefix = directory.getKey().substring(directory.getKey().length() - WAL_DIRECTORY_NAME);
            for (var number : directory.getValue().stream().toArray()) {
                var key = walKey(directory.getKey(), "%s%08X".formatted(prefix, number));
                if (left.get(number)) {
                    first = "";
                } else {
                    // A range stays within one system's archive.
                    first = first.startsWith(key.substring(0, key.length() - WAL_NAME)) ? first : key;
                    add(first, key);
                }
            }
        }
    }

    /** Deletes the WAL that it names. */
    void deleteWal(StanzaDirectory stanza) throws IOException {
        for (var directory : stanza.walDirectories()) {
            var names = stanza.names(directory, StanzaDirectory.WAL_FILE);
            var expired = names.stream().filter(name -> hasWal(directory, name)).toList();
            for (var name : expired) {
                Files.deleteIfExists(stanza.resolve(directory + "/" + name));
            }
            if (!expired.isEmpty()
                    && stanza.names(directory, Pattern.compile(".*")).isEmpty()) {
                Files.delete(stanza.resolve(directory));
            }
        }
        for (var path : histories(stanza)) {
            if (hasHistory(path)) {
                Files.delete(stanza.resolve(path));
            }
        }
    }
}
