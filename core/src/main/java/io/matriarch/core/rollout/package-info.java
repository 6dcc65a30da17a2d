/**
 * Parameter changes, rolling restarts and minor upgrades, one member at a time, and operations that are scheduled for
 * later. Start with RolloutProgress.
 */
@NullMarked
package io.matriarch.core.rollout;

import org.jspecify.annotations.NullMarked;
