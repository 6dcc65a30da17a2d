/**
 * What all commands share: input and output, exit codes, tables, times and durations. It knows no command. Open {@link Shell} first.
 */
@NullMarked
package io.matriarch.cli.internal.shell;

import org.jspecify.annotations.NullMarked;
