/** The commands {@code adopt} and {@code release}. Open {@link AdoptCommand} first. */
@NullMarked
package io.matriarch.cli.internal.handover;

import org.jspecify.annotations.NullMarked;
