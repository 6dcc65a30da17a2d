/** What an {@code apply} would destroy, as far as the journal tells. Open {@link ApplyDestructions}. */
@NullMarked
package io.matriarch.inventory.internal.discard;

import org.jspecify.annotations.NullMarked;
