/**
 * Chooses the backup, timeline and WAL for a point-in-time recovery from the contents of repositories. It reads no
 * repository itself. Start with RestorePlanner.
 */
@NullMarked
package io.matriarch.core.recovery;

import org.jspecify.annotations.NullMarked;
