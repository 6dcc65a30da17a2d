/**
 * Draining, maintaining and replacing hosts. {@link HostProgress} is the part of one cluster, and {@link MaintenanceWaves} that of the fleet.
 */
@NullMarked
package io.matriarch.cluster.internal.host;

import org.jspecify.annotations.NullMarked;
