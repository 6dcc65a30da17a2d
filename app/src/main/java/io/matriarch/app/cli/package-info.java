/** The command line's entry point, and the commands that start a server or an agent. Start with Main. */
@NullMarked
package io.matriarch.app.cli;

import org.jspecify.annotations.NullMarked;
