/**
 * Adoption of running clusters and their release (docs/adopt.md): what the hosts are asked, what stands in the way, and the work of each
 * step. The order of the steps is {@link io.matriarch.cluster.HandoverProgress}'s.
 *
 * <p>It reaches hosts only through {@link io.matriarch.handover.HandoverHosts}. Open {@code HandoverSteps} first.
 */
@NullMarked
package io.matriarch.handover;

import org.jspecify.annotations.NullMarked;
