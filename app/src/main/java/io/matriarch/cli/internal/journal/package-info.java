/** The commands below {@code journal} and {@code audit}. Open {@link JournalCommand} first. */
@NullMarked
package io.matriarch.cli.internal.journal;

import org.jspecify.annotations.NullMarked;
