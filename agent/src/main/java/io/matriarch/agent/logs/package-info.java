/**
 * Logs of everything that runs on a node, sent to Loki while they grow.
 *
 * <p>It only reads files, on a thread of its own, and remembers in a file how far each was accepted: a Loki that is away costs nothing
 * but time. Open {@link io.matriarch.agent.logs.LogShipper} first.
 */
@NullMarked
package io.matriarch.agent.logs;

import org.jspecify.annotations.NullMarked;
