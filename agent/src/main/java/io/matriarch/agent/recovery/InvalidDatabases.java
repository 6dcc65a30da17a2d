package io.matriarch.agent.recovery;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DROP DATABASE marks its database invalid outside of its transaction, before it waits for a checkpoint. A recovery that stops just before that commit has
 * a database that refuses connections. This finds such databases, and the position before the mark.
 */
public record InvalidDatabases(Path data, RestoreSources.Source source, WalDump wal, ServerFiles files) {

    private static final Logger LOG = LoggerFactory.getLogger(InvalidDatabases.class);

    /** At the end of the archive, only a mark within this much WAL counts as a DROP DATABASE in progress. */
    private static final long RECENT_BYTES = 1L << 30;

    /** The recovery has ended with an invalid database. */
    public static final class Found extends IOException {

        private static final long serialVersionUID = 1;

        private final String problem;
        private final transient Optional<Mark> earliest;
        private final transient RestorePlan plan;

        @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
        private Found(List<Row> rows, Optional<Mark> earliest, RestorePlan plan) {
            problem = "the database %s is invalid at this target, because a DROP DATABASE had begun"
                    .formatted(rows.stream().map(Row::name).collect(Collectors.joining(", ")));
            this.earliest = earliest;
            this.plan = plan;
        }

        @Override
        public String getMessage() {
            return advice(
                    earliest.map(mark -> "restore with --lsn %s --exclusive --timeline %s"
                            .formatted(mark.position(), plan.path().timeline())),
                    "pass --accept-invalid-databases");
        }

        public String forBranch() {
            return advice(
                    earliest.flatMap(Mark::commitBefore).map(time -> "use --time " + time.minusNanos(1_000)),
                    "pass --accept-invalid-databases");
        }

        public String forNewCluster() {
            return advice(
                    earliest.map(mark ->
                            "remove this cluster, and declare it again with lsn: %s, exclusive: true, timeline: %s in pg_pitr"
                                    .formatted(mark.position(), plan.path().timeline())),
                    "remove this cluster, and declare it again with accept_invalid_databases: true in pg_pitr");
        }

        @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
        private String advice(Optional<String> earlier, String accepting) {
            return "%s; to get it back, %s. To do without it, %s"
                    .formatted(
                            problem,
                            earlier.orElse("choose a target before %s, when backup %s began"
                                    .formatted(
                                            plan.backup().startedAt(),
                                            plan.backup().label())),
                            accepting);
        }
    }

    /** @param update matches the WAL record that has marked it */
    private record Row(String name, Pattern update) {}

    private record Mark(Lsn position, Optional<Instant> commitBefore) {}

    private Path file() {
        return data.resolve("matriarch.invalid");
    }

    /** For single-user mode, after recovery. */
    String statement() {
        return "COPY (SELECT pg_relation_filenode('pg_database'), (ctid::text::point)[0], (ctid::text::point)[1], quote_ident(datname) FROM pg_database WHERE datconnlimit = -2) TO %s\n"
                .formatted(Quoting.literal(file().toString()));
    }

    /** @param end where replay has ended */
    void requireNone(RestoreSpec asked, Lsn end) throws IOException {
        var rows = new String(Files.readAllBytes(file()), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("\t", 4))
                .map(fields -> new Row(
                        fields[3],
                        Pattern.compile("desc: INPLACE off:? %s\\b.*rel 1664/0/%s blk %s\\b"
                                .formatted(fields[2], fields[0], fields[1]))))
                .toList();
        Files.delete(file());
        if (rows.isEmpty() || asked.acceptsInvalid().isPresent()) {
            return;
        }
        var isLatest = asked.target() instanceof RecoveryTarget.EndOfWal;
        var from = source.plan().backup().from();
        Map<Row, Mark> marks;
        try {
            marks = marks(rows, isLatest ? from.max(new Lsn(Math.max(0, end.value() - RECENT_BYTES))) : from, end);
        } catch (IOException unreadable) {
            LOG.warn("cannot search the WAL for a DROP DATABASE: {}", unreadable.toString());
            throw new Found(rows, Optional.empty(), source.plan());
        }
        // The cluster itself has gone on with such a database, and a disaster leaves no choice of target.
        if (isLatest) {
            rows.stream()
                    .filter(row -> !marks.containsKey(row))
                    .forEach(row -> LOG.warn("the database {} has long been invalid; drop it", row.name()));
            rows = rows.stream().filter(marks::containsKey).toList();
        }
        if (!rows.isEmpty()) {
            var earliest = marks.values().stream().min(Comparator.comparing(Mark::position));
            throw new Found(rows, marks.size() == rows.size() ? earliest : Optional.empty(), source.plan());
        }
    }

    /** Reads the archive backwards. Each segment is read together with the next, in which its last record may end. */
    private Map<Row, Mark> marks(List<Row> rows, Lsn from, Lsn end) throws IOException {
        var plan = source.plan();
        var archive = plan.archive();
        var directory = data.resolve("pg_wal/searched");
        var marks = new HashMap<Row, Mark>();
        files.directory(directory);
        try {
            for (var segment = archive.segmentOf(new Lsn(end.value() - 1));
                    segment >= archive.segmentOf(from) && !isComplete(rows, marks);
                    segment--) {
                var first = new Timeline(1);
                Files.deleteIfExists(directory.resolve(archive.segmentName(first, segment + 2)));
                source.repository()
                        .ask(
                                "--pg1-path=" + data,
                                "archive-get",
                                plan.path().nameOf(segment),
                                directory
                                        .resolve(archive.segmentName(first, segment))
                                        .toString());
                var start = new Lsn(segment * archive.segmentBytes());
                search(
                        List.of(
                                "--path=" + directory,
                                "--start=" + start,
                                "--end=" + end.min(new Lsn((segment + 2) * archive.segmentBytes()))),
                        rows,
                        marks);
            }
        } finally {
            files.deleteTree(directory);
        }
        return marks;
    }

    private static boolean isComplete(List<Row> rows, Map<Row, Mark> marks) {
        return marks.size() == rows.size()
                && marks.values().stream().allMatch(mark -> mark.commitBefore().isPresent());
    }

    /** Of several updates of a row, the last is the mark: nothing changes an invalid database. */
    private void search(List<String> range, List<Row> rows, Map<Row, Mark> marks) throws IOException {
        var commits = new TreeMap<Lsn, Instant>();
        wal.read(range, record -> {
            WalDump.commitTimeOf(record)
                    .ifPresent(time -> commits.put(WalDump.positionOf(record).orElseThrow(), time));
            for (var row : record.contains("INPLACE") ? rows : List.<Row>of()) {
                if (row.update().matcher(record).find()) {
                    var mark = new Mark(WalDump.positionOf(record).orElseThrow(), Optional.empty());
                    marks.merge(
                            row, mark, (known, found) -> known.position().isAtLeast(found.position()) ? known : found);
                }
            }
        });
        marks.replaceAll((_, mark) -> new Mark(
                mark.position(),
                mark.commitBefore()
                        .or(() -> Optional.ofNullable(commits.lowerEntry(mark.position()))
                                .map(Map.Entry::getValue))));
    }
}
