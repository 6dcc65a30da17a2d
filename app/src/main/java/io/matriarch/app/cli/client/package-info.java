/** The HTTP client, and the base classes of the commands that use it. Start with ServerClient. */
@NullMarked
package io.matriarch.app.cli.client;

import org.jspecify.annotations.NullMarked;
