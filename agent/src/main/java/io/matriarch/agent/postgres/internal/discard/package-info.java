/** What a rewind or a clone may discard, and the record of what it has discarded. Open {@link DiscardRule} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.discard;

import org.jspecify.annotations.NullMarked;
