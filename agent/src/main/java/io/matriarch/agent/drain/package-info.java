/**
 * Prepares a planned stop: waits for open transactions, pauses the poolers and prewarms the successor's cache. Start
 * with DrainWorker.
 */
@NullMarked
package io.matriarch.agent.drain;

import org.jspecify.annotations.NullMarked;
