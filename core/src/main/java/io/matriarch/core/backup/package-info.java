/**
 * When backups and drills are due, and what follows from a restore or an integrity report. Start with BackupCalendar.
 */
@NullMarked
package io.matriarch.core.backup;

import org.jspecify.annotations.NullMarked;
