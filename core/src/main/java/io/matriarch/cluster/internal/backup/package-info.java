/**
 * Decides scheduled backups, restores, findings about the archive, and the takeover of a repository. Open {@link BackupCalendar} first.
 */
@NullMarked
package io.matriarch.cluster.internal.backup;

import org.jspecify.annotations.NullMarked;
