/** Runs while the packages are built and is not part of them: generates man pages and shell completion. */
@NullMarked
package io.matriarch.packaging;

import org.jspecify.annotations.NullMarked;
