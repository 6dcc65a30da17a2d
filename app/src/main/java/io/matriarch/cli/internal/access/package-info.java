/** The commands below {@code token} and {@code ca}. Open {@link TokenCommand} first. */
@NullMarked
package io.matriarch.cli.internal.access;

import org.jspecify.annotations.NullMarked;
