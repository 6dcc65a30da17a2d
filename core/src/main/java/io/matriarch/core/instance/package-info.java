/**
 * Tasks on one instance (restart, reinit, backup, restore, removal), its health and rebuilds, and the removal of all
 * instances. Start with TaskDecider.
 */
@NullMarked
package io.matriarch.core.instance;

import org.jspecify.annotations.NullMarked;
