/** The commands that back up, move and audit the journal. Start with JournalCommand. */
@NullMarked
package io.matriarch.app.cli.journal;

import org.jspecify.annotations.NullMarked;
