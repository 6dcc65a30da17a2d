/** The commands {@code apply} and {@code remove}, and reading an inventory's files and secrets. Open {@link ApplyCommand} first. */
@NullMarked
package io.matriarch.cli.internal.inventory;

import org.jspecify.annotations.NullMarked;
