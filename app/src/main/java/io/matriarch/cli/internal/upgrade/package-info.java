/** The command {@code upgrade}. Open {@link UpgradeCommand} first. */
@NullMarked
package io.matriarch.cli.internal.upgrade;

import org.jspecify.annotations.NullMarked;
