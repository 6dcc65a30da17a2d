/** Records what the primary's agent finds of consumers, before a slot is dropped. Open {@link io.matriarch.cluster.internal.slot.ConsumerProgress}. */
@NullMarked
package io.matriarch.cluster.internal.slot;

import org.jspecify.annotations.NullMarked;
