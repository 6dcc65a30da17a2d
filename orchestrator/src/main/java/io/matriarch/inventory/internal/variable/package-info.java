/**
 * Groups, the variables of each host, the known keys, and reading typed values with their findings. It depends on no other feature.
 * Open {@link InventoryKeys} first.
 */
@NullMarked
package io.matriarch.inventory.internal.variable;

import org.jspecify.annotations.NullMarked;
