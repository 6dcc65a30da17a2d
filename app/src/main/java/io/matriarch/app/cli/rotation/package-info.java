/** The command rotate. */
@NullMarked
package io.matriarch.app.cli.rotation;

import org.jspecify.annotations.NullMarked;
