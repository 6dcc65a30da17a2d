/**
 * How a server's clients are drained before a planned stop: the order to the agent and its progress. Start with
 * DrainOrder.
 */
@NullMarked
package io.matriarch.protocol.drain;

import org.jspecify.annotations.NullMarked;
