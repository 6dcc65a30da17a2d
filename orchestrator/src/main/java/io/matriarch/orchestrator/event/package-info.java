/**
 * Turns journal events into the sentences that the log, the API and the command line show. Start with EventSentences.
 */
@NullMarked
package io.matriarch.orchestrator.event;

import org.jspecify.annotations.NullMarked;
