/**
 * WAL positions, the WAL that decisions have given up, and what a rewind, a clone or a command discards. These are
 * values only; core and the agent decide. Start with GivenUp.
 */
@NullMarked
package io.matriarch.protocol.wal;

import org.jspecify.annotations.NullMarked;
