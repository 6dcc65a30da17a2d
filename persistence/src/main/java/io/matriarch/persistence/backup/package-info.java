/** Backs up, restores and migrates the journal. Start with JournalCopy. */
@NullMarked
package io.matriarch.persistence.backup;

import org.jspecify.annotations.NullMarked;
