/**
 * Which instance is the primary, the change of primary in progress, and the arithmetic of synchronous standbys. Events
 * carry these values, so they know neither events nor the cluster state. Start with LeadershipChange and StandbySet.
 */
@NullMarked
package io.matriarch.protocol.leadership;

import org.jspecify.annotations.NullMarked;
