package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;

/**
 * The WAL that a member has and its upstream lacks.
 *
 * @param timeline the one that the member is on right after {@code from}
 * @param from the point of divergence; some position before it where both have the same timeline ID
 * @param commits committed transactions without heartbeat writes; absent where they cannot be counted
 * @param lastCommit where the record of the last of them begins
 * @param beyondDecision whether it may include a commit that no decision has given up
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record DiscardedWal(
        Timeline timeline, Lsn from, Lsn to, Optional<Long> commits, Optional<Lsn> lastCommit, boolean beyondDecision) {

    /** The same with its transactions counted. */
    public DiscardedWal holding(long count, Optional<Lsn> last) {
        return new DiscardedWal(timeline, from, to, Optional.of(count), last, beyondDecision);
    }

    public DiscardedWal permitted() {
        return new DiscardedWal(timeline, from, to, commits, lastCommit, false);
    }

    /** Its description in messages. */
    public String words() {
        return "WAL of timeline %s between %s and %s%s"
                .formatted(
                        timeline,
                        from,
                        to,
                        commits.map(count -> " with %d committed transaction%s".formatted(count, count == 1 ? "" : "s"))
                                .orElse(""));
    }
}
