/** When the primary may change roles, databases and privileges. Pure; no API. Open {@link CatalogDecisions}. */
@NullMarked
package io.matriarch.cluster.internal.catalog;

import org.jspecify.annotations.NullMarked;
