/**
 * Reads, verifies and quarantines WAL and timeline history, locally and on an upstream. It does not decide what may be
 * discarded. Start with LocalWal.
 */
@NullMarked
package io.matriarch.agent.wal;

import org.jspecify.annotations.NullMarked;
