/** Decides the steps of an import. Start at {@link io.matriarch.core.logical.ImportProgress}. */
@NullMarked
package io.matriarch.core.logical;

import org.jspecify.annotations.NullMarked;
