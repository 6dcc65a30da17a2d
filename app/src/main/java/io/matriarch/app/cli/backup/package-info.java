/** The commands that take, list and restore backups. Start with RestoreCommand. */
@NullMarked
package io.matriarch.app.cli.backup;

import org.jspecify.annotations.NullMarked;
