/**
 * The events of a cluster's journal, which form one sealed type. Their names and components are stored and never
 * change, and they do not know the cluster state. Start with ClusterEvent.
 */
@NullMarked
package io.matriarch.protocol.event;

import org.jspecify.annotations.NullMarked;
