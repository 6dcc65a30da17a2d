/** When a cluster needs no decision until something changes. Open {@link Idleness}. */
@NullMarked
package io.matriarch.cluster.internal.idle;

import org.jspecify.annotations.NullMarked;
