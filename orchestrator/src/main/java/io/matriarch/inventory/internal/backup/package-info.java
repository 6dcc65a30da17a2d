/** Reads the keys of backups and repositories. Open {@link BackupReader} first. */
@NullMarked
package io.matriarch.inventory.internal.backup;

import org.jspecify.annotations.NullMarked;
