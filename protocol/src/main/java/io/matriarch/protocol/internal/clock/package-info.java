/** Times that move when a clock is corrected. */
@NullMarked
package io.matriarch.protocol.internal.clock;

import org.jspecify.annotations.NullMarked;
