/** The command {@code rotate}. Open {@link RotateCommand} first. */
@NullMarked
package io.matriarch.cli.internal.rotation;

import org.jspecify.annotations.NullMarked;
