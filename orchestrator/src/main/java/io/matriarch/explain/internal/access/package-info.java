/** What {@code apply} and {@code risk} say about access rules on the service ports. Open {@link AccessNotices} first. */
@NullMarked
package io.matriarch.explain.internal.access;

import org.jspecify.annotations.NullMarked;
