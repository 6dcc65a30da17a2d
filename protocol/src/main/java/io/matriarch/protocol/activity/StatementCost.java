package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.time.Duration;
import java.util.Optional;

/**
 * A row of {@code pg_stat_statements}, counted since its last reset.
 *
 * @param queryId as text, because it has 64 bits
 * @param role who has run it
 * @param database where
 * @param calls how often it has finished
 * @param totalTime of its executions
 * @param rows returned or changed
 * @param blocksRead from outside of the shared buffers
 * @param tempBlocksWritten to temporary files
 * @param statement its first 1,024 bytes
 */
@Schema("StatementCost")
public record StatementCost(
        String queryId,
        Optional<String> role,
        Optional<String> database,
        long calls,
        Duration totalTime,
        long rows,
        long blocksRead,
        long tempBlocksWritten,
        Optional<String> statement) {}
