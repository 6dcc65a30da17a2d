/**
 * Copies a whole journal database to a file, from a file, or to another database, row by row and without Akka. Open {@link
 * io.matriarch.persistence.backup.JournalCopy} first; the file format is in {@code BackupFormat}.
 */
@NullMarked
package io.matriarch.persistence.backup;

import org.jspecify.annotations.NullMarked;
