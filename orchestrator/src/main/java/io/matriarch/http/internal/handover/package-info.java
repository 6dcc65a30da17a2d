/** The routes of adoption and release. Open {@link HandoverResource} first. */
@NullMarked
package io.matriarch.http.internal.handover;

import org.jspecify.annotations.NullMarked;
