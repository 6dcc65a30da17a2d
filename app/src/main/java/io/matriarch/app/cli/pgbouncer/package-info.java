/** The command reconnect. */
@NullMarked
package io.matriarch.app.cli.pgbouncer;

import org.jspecify.annotations.NullMarked;
