/**
 * Restarts, reloads and switchovers that can be previewed and scheduled. Their progress is part of the cluster state.
 * Start with Maintenance.
 */
@NullMarked
package io.matriarch.protocol.rollout;

import org.jspecify.annotations.NullMarked;
