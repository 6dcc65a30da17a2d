/** What Matriarch may destroy, and the decisions that permit it. Open {@link DiscardableWal} for WAL, and {@link Destruction} for plans. */
@NullMarked
package io.matriarch.protocol.internal.discard;

import org.jspecify.annotations.NullMarked;
