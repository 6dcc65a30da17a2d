/**
 * Posts journal events to the configured URLs, signed and at least once. It sends no command to a cluster. Start with
 * Webhooks.
 */
@NullMarked
package io.matriarch.orchestrator.webhook;

import org.jspecify.annotations.NullMarked;
