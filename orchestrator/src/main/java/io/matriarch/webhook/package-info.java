/**
 * Posts chosen events to HTTP endpoints. It reads the journal and nothing else, so no decision can wait for it. Start with
 * {@link io.matriarch.webhook.Webhooks}.
 */
@NullMarked
package io.matriarch.webhook;

import org.jspecify.annotations.NullMarked;
