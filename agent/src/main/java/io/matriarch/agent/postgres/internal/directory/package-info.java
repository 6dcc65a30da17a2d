/**
 * The layout of a data directory, and its replacement by a clone or a restore. It starts no server. Open {@link DataReplacement}
 * first.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.directory;

import org.jspecify.annotations.NullMarked;
