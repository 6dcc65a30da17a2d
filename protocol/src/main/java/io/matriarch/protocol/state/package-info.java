/**
 * The state of a cluster, and how each event changes it. It is pure, and contains no observation. Start with
 * ClusterState and Evolution.
 */
@NullMarked
package io.matriarch.protocol.state;

import org.jspecify.annotations.NullMarked;
