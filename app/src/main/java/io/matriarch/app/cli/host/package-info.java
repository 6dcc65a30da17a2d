/** The commands that check, prepare, drain and replace hosts. Start with HostCommand. */
@NullMarked
package io.matriarch.app.cli.host;

import org.jspecify.annotations.NullMarked;
