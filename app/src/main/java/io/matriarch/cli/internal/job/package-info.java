/** The commands {@code check}, {@code drill} and {@code branch}. Open {@link JobCommand} first. */
@NullMarked
package io.matriarch.cli.internal.job;

import org.jspecify.annotations.NullMarked;
