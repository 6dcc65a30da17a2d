/** How members appear to programs that were written for Patroni. No API. Open {@link MemberNames}. */
@NullMarked
package io.matriarch.protocol.internal.member;

import org.jspecify.annotations.NullMarked;
