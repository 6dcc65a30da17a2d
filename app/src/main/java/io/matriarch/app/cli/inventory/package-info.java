/** The commands apply and remove, and how an inventory and its secrets are read. Start with ApplyCommand. */
@NullMarked
package io.matriarch.app.cli.inventory;

import org.jspecify.annotations.NullMarked;
