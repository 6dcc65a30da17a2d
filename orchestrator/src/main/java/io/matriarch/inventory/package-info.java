/**
 * The inventory file: YAML in the shape of the documents we implement, read whole or refused whole, and the plan that
 * follows from it.
 *
 * <p>Pure but for reading the file. The keys, and the readers of most features, are below {@code internal}. Open {@code Inventory} first.
 */
@NullMarked
package io.matriarch.inventory;

import org.jspecify.annotations.NullMarked;
