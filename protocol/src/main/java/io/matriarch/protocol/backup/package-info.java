/**
 * How backups and restores are declared, what a repository holds, and how that maps to pgBackRest's options. It runs no
 * program. Start with BackupSpec.
 */
@NullMarked
package io.matriarch.protocol.backup;

import org.jspecify.annotations.NullMarked;
