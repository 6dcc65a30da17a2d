/** Carries out the work on hosts across clusters. Open {@link HostCoordinator} first. */
@NullMarked
package io.matriarch.fleet.internal.host;

import org.jspecify.annotations.NullMarked;
