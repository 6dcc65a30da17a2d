/** Defaults and keys that depend on {@code pg_defaults} or on whether a cluster is new. Start with {@code ClusterDefaults}. */
@NullMarked
package io.matriarch.inventory.internal.defaults;

import org.jspecify.annotations.NullMarked;
