/** The commands that take, list and restore backups, and take a repository over. Open {@link BackupCommand} first. */
@NullMarked
package io.matriarch.cli.internal.backup;

import org.jspecify.annotations.NullMarked;
