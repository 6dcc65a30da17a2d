/** The command {@code restart}, and the options that it shares with {@code upgrade}. Open {@link RestartCommand} first. */
@NullMarked
package io.matriarch.cli.internal.rollout;

import org.jspecify.annotations.NullMarked;
