/**
 * Orders changes to roles, databases and their objects, and records what the primary has done. It runs no SQL. Start
 * with CatalogDecisions.
 */
@NullMarked
package io.matriarch.core.catalog;

import org.jspecify.annotations.NullMarked;
