/**
 * Reads, checks and repairs a member's WAL and timeline history, runs pg_rewind, and keeps discarded WAL in quarantine. It knows no
 * backup repository. Open {@link LocalWal} first.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.wal;

import org.jspecify.annotations.NullMarked;
