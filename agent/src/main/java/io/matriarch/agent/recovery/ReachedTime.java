package io.matriarch.agent.recovery;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.RecoveryProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The commit time that a recovery has reached. */
final class ReachedTime {

    private final Path file;
    private final ArchiveReport.Backup backup;
    private final WalDump wal;
    private volatile Optional<Instant> last = Optional.empty();

    ReachedTime(Path data, ArchiveReport.Backup backup, WalDump wal) {
        file = data.resolve("matriarch.reached");
        this.backup = backup;
        this.wal = wal;
    }

    /** During replay, by the first commit of the segment that is being replayed. */
    RecoveryProgress at(Path segment) {
        try {
            wal.read(
                    List.of("--rmgr=Transaction", "--limit=1", segment.toString()),
                    record -> last = WalDump.commitTimeOf(record).or(() -> last));
        } catch (IOException replayedAndRemoved) {
            // The last time holds until the next segment.
        }
        return new RecoveryProgress(backup.label(), last);
    }

    /** For single-user mode, after recovery. */
    String statement() {
        return "COPY (SELECT to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')) TO %s (NULL '')\n"
                .formatted(Quoting.literal(file.toString()));
    }

    RecoveryProgress atEnd() throws IOException {
        var time = Files.readString(file).strip();
        Files.delete(file);
        return new RecoveryProgress(
                backup.label(), Optional.of(time.isEmpty() ? backup.endedAt() : Instant.parse(time)));
    }
}
