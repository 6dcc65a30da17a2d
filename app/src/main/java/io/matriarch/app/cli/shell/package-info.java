/** What every command uses: streams, exit codes, tables and option types. It knows no command. Start with Shell. */
@NullMarked
package io.matriarch.app.cli.shell;

import org.jspecify.annotations.NullMarked;
