/** How many connections the poolers may open, for the agent, {@code apply} and {@code risk}. No I/O. Open {@link PoolLimits} first. */
@NullMarked
package io.matriarch.service.internal;

import org.jspecify.annotations.NullMarked;
