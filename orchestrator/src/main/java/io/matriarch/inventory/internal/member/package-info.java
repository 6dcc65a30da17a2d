/** Reads each member's tags, zone and upstream. Open {@link TagReader} first. */
@NullMarked
package io.matriarch.inventory.internal.member;

import org.jspecify.annotations.NullMarked;
