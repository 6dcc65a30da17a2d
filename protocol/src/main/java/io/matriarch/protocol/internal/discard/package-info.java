/** What Matriarch may destroy, and the decisions that permit it. No API. Open {@link Destruction}. */
@NullMarked
package io.matriarch.protocol.internal.discard;

import org.jspecify.annotations.NullMarked;
