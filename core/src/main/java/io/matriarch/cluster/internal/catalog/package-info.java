/** When the primary may change roles, databases and privileges. Pure. Open {@link CatalogDecisions}. */
@NullMarked
package io.matriarch.cluster.internal.catalog;

import org.jspecify.annotations.NullMarked;
