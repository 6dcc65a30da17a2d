/** What the sidecars are told of a change of primary. Open {@link PrimaryChange} first. */
@NullMarked
package io.matriarch.agent.sidecar.internal.failover;

import org.jspecify.annotations.NullMarked;
