/** Reads roles, databases and privileges. Open {@link RoleReader} first. */
@NullMarked
package io.matriarch.inventory.internal.catalog;

import org.jspecify.annotations.NullMarked;
