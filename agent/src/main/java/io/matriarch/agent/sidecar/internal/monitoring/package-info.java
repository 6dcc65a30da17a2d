/** Metrics that are derived from what the sidecars report. The package does no I/O. Open {@code PoolerTotals} first. */
@NullMarked
package io.matriarch.agent.sidecar.internal.monitoring;

import org.jspecify.annotations.NullMarked;
