/**
 * What the tests of this module share: a cluster to decide on, and waiting with a deadline.
 *
 * <p>Open {@link Scene} first.
 */
@NullMarked
package io.matriarch.testing;

import org.jspecify.annotations.NullMarked;
