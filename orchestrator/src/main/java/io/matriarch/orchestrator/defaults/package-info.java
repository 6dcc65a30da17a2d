/**
 * The values of keys that an inventory omits, and how a changed default reaches an existing cluster. It does no I/O.
 * Start with ChangedDefaults.
 */
@NullMarked
package io.matriarch.orchestrator.defaults;

import org.jspecify.annotations.NullMarked;
