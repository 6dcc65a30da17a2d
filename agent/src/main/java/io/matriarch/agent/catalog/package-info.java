/**
 * Applies the declared roles, databases and privileges, reports drift, and repairs Matriarch's own roles. Start with
 * CatalogPass and CatalogGuard.
 */
@NullMarked
package io.matriarch.agent.catalog;

import org.jspecify.annotations.NullMarked;
