/**
 * Logical links: a publication and a subscription that carry an import, or the way back from a major upgrade. Start at {@link
 * io.matriarch.protocol.logical.LinkStep}.
 */
@NullMarked
package io.matriarch.protocol.logical;

import org.jspecify.annotations.NullMarked;
