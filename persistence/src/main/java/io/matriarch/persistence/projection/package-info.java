/** Feeds of events for streams and webhooks. Start with EventFeed. */
@NullMarked
package io.matriarch.persistence.projection;

import org.jspecify.annotations.NullMarked;
