package io.matriarch.agent.wal;

import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes quarantined WAL: a file with its committed transactions beside the segments, and a summary for the agent's reports. */
public final class QuarantineSummary {

    private static final Logger LOG = LoggerFactory.getLogger(QuarantineSummary.class);
    private static final String FILE = "summary.json";

    /** The instance has rejoined by then, which puts the summary into the journal. */
    private static final Duration REPORTED_FOR = Duration.ofDays(1);

    /** A rewind waits for the scan. */
    private static final Duration LONGEST_SCAN = Duration.ofMinutes(1);

    private final Path quarantine;
    private final ServerFiles files;
    private final Waiting waiting;
    private volatile Optional<QuarantinedWal> latest;

    public QuarantineSummary(Path quarantine, ServerFiles files, Waiting waiting) {
        this.quarantine = quarantine;
        this.files = files;
        this.waiting = waiting;
        latest = readLatest();
    }

    /** {@code report} of a standby, with the last summary if that is recent. */
    public PostgresReport addTo(PostgresReport report, InstantSource clock) {
        return latest.filter(kept -> !report.isWritable()
                        && clock.instant().isBefore(kept.keptAt().plus(REPORTED_FOR)))
                .map(report::with)
                .orElse(report);
    }

    /**
     * Describes the directory {@code kept}. A failure is only logged: the WAL itself is safe.
     *
     * @param divergedAt empty where it is not known exactly
     */
    public void describe(Path kept, Timeline timeline, Optional<Lsn> divergedAt, long segmentBytes, Instant now) {
        var contents = Optional.<QuarantinedWal.Contents>empty();
        try {
            if (divergedAt.isPresent()) {
                contents = scan(kept, timeline, divergedAt.get(), segmentBytes);
            }
            files.write(
                    kept.resolve(FILE),
                    ProtocolJson.write(new QuarantinedWal(kept.toString(), timeline, now, contents)) + "\n");
        } catch (IOException e) {
            LOG.warn("cannot list the transactions of the quarantined WAL in {}: {}", kept, e.toString());
        }
        latest = Optional.of(new QuarantinedWal(kept.toString(), timeline, now, contents));
    }

    private Optional<QuarantinedWal.Contents> scan(Path kept, Timeline timeline, Lsn from, long segmentBytes)
            throws IOException {
        var file = kept.resolve(QuarantinedWal.TRANSACTIONS_FILE);
        files.write(file, "xid,commit_lsn,committed_at\n");
        Optional<QuarantinedWal.Contents> contents;
        try (var pages = new WalPages(kept, timeline, segmentBytes);
                var lines = Files.newBufferedWriter(file, StandardOpenOption.APPEND)) {
            var listing = new Listing(lines);
            contents = new WalRecords(pages, new WalCommits(from, listing))
                    .endAfter(from, waiting.deadline(LONGEST_SCAN))
                    .map(end -> new QuarantinedWal.Contents(from, end, listing.count, listing.first, listing.last));
        }
        if (contents.isEmpty()) {
            Files.delete(file);
        }
        return contents;
    }

    private Optional<QuarantinedWal> readLatest() {
        try (var entries = Files.list(quarantine)) {
            var newest = entries.map(kept -> kept.resolve(FILE))
                    .filter(Files::isRegularFile)
                    .max(Comparator.naturalOrder());
            return newest.isPresent()
                    ? Optional.of(ProtocolJson.read(Files.readString(newest.get()), QuarantinedWal.class))
                    : Optional.empty();
        } catch (NoSuchFileException noRewindYet) {
            return Optional.empty();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            LOG.warn("cannot read the summary of the quarantined WAL in {}: {}", quarantine, e.toString());
            return Optional.empty();
        }
    }

    private static final class Listing implements WalCommits.Sink {
        private final Writer lines;
        private final List<QuarantinedWal.Commit> first = new ArrayList<>();
        private Optional<QuarantinedWal.Commit> last = Optional.empty();
        private long count;

        Listing(Writer lines) {
            this.lines = lines;
        }

        @Override
        public void accept(QuarantinedWal.Commit commit) throws IOException {
            lines.write(commit.xid() + "," + commit.lsn() + "," + commit.at() + "\n");
            if (++count <= QuarantinedWal.MOST_LISTED) {
                first.add(commit);
            }
            last = Optional.of(commit);
        }
    }
}
