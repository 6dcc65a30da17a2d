/** Makes a planned stop of a server wait for its clients. It knows no single operation. Open {@link io.matriarch.cluster.internal.drain.Drain} first. */
@NullMarked
package io.matriarch.cluster.internal.drain;

import org.jspecify.annotations.NullMarked;
