/**
 * Waits for transactions and WAL replay before a planned stop of a server. The operations that stop one call it. Start
 * with Drain.
 */
@NullMarked
package io.matriarch.core.drain;

import org.jspecify.annotations.NullMarked;
