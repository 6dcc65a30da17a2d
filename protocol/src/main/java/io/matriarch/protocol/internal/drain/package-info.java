/** What orchestrator and agent exchange before a planned stop of a server. Open {@link io.matriarch.protocol.internal.drain.DrainOrder} first. */
@NullMarked
package io.matriarch.protocol.internal.drain;

import org.jspecify.annotations.NullMarked;
