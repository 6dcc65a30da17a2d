/** Compares roles, databases and privileges with their declaration, and changes them. Open {@link CatalogPass} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.catalog;

import org.jspecify.annotations.NullMarked;
