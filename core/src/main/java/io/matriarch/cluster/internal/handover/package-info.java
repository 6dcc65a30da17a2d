/**
 * An adoption or a release as an operation, and its recovery from a lost host. {@code HandoverProgress} has the
 * steps. Open {@link HandoverOperation} first.
 */
@NullMarked
package io.matriarch.cluster.internal.handover;

import org.jspecify.annotations.NullMarked;
