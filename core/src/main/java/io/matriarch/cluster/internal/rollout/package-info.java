/** Plans and decides rolling restarts and minor upgrades. Open {@link RolloutProgress} first. */
@NullMarked
package io.matriarch.cluster.internal.rollout;

import org.jspecify.annotations.NullMarked;
