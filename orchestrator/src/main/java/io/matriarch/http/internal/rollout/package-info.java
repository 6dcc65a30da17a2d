/** The routes of rolling restarts, minor upgrades and schedules. Open {@link MaintenanceResource} first. */
@NullMarked
package io.matriarch.http.internal.rollout;

import org.jspecify.annotations.NullMarked;
