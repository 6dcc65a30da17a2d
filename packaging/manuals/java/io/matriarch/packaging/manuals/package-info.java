/** Runs while the packages are built and is not part of them: generates man pages, shell completion and the SBOM. */
@NullMarked
package io.matriarch.packaging.manuals;

import org.jspecify.annotations.NullMarked;
