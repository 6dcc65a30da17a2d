/** The command {@code import}. */
@NullMarked
package io.matriarch.app.cli.logical;

import org.jspecify.annotations.NullMarked;
