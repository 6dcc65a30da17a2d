/** The command {@code reconnect}. Open {@link ReconnectCommand} first. */
@NullMarked
package io.matriarch.cli.internal.pooler;

import org.jspecify.annotations.NullMarked;
