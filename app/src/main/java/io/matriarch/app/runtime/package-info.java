/** The wall clock for commands. */
@NullMarked
package io.matriarch.app.runtime;

import org.jspecify.annotations.NullMarked;
