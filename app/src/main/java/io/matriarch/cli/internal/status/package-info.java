/** The commands {@code list}, {@code services} and {@code events}. Open {@link ListCommand} first. */
@NullMarked
package io.matriarch.cli.internal.status;

import org.jspecify.annotations.NullMarked;
