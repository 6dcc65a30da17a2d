/** The commands that change or pin the primary. Start with SwitchoverCommand. */
@NullMarked
package io.matriarch.app.cli.failover;

import org.jspecify.annotations.NullMarked;
