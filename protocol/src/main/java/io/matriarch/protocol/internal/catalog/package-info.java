/** Changes to roles, databases and privileges, which only an order in the journal permits. Open {@link CatalogOrder}. */
@NullMarked
package io.matriarch.protocol.internal.catalog;

import org.jspecify.annotations.NullMarked;
