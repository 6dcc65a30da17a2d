/** Typed conditions, and the one place that reads the sentences of older journals. */
@NullMarked
package io.matriarch.protocol.internal.condition;

import org.jspecify.annotations.NullMarked;
