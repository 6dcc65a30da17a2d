/** Folds of the journal that other packages of the server read. */
@NullMarked
package io.matriarch.explain.internal;

import org.jspecify.annotations.NullMarked;
