package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * WAL that a rewind discarded and the agent kept.
 *
 * @param directory on the instance's host
 * @param keptAt by the host's clock
 * @param contents absent where the point of divergence is unknown or the WAL cannot be read from there
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record QuarantinedWal(String directory, Timeline timeline, Instant keptAt, Optional<Contents> contents) {

    /** How many transactions a report lists; {@link #TRANSACTIONS_FILE} has all. */
    public static final int MOST_LISTED = 10;

    /** The file in {@code directory} with a line for each committed transaction. */
    public static final String TRANSACTIONS_FILE = "transactions.csv";

    /**
     * What lies between the point of divergence and the end of WAL.
     *
     * @param commits committed transactions, without Matriarch's heartbeat writes
     * @param first the first {@link #MOST_LISTED} of them
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Contents(Lsn from, Lsn to, long commits, List<Commit> first, Optional<Commit> last) {

        public Contents {
            first = List.copyOf(first);
        }
    }

    /**
     * A commit record.
     *
     * @param xid the 32-bit transaction ID, as pg_waldump shows it; 0 for COMMIT PREPARED
     * @param lsn where the record begins
     */
    public record Commit(long xid, Lsn lsn, Instant at) {}
}
