/** What agents and the journal say of the consumers of logical slots. Open {@link io.matriarch.protocol.internal.slot.ConsumerFinding} first. */
@NullMarked
package io.matriarch.protocol.internal.slot;

import org.jspecify.annotations.NullMarked;
