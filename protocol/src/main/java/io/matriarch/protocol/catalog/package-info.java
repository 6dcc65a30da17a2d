/**
 * The permission to change users' roles, databases and privileges, and the primary's report of what it has changed.
 * Start with CatalogOrder.
 */
@NullMarked
package io.matriarch.protocol.catalog;

import org.jspecify.annotations.NullMarked;
