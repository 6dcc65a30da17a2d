/** The replication slots of members, and the standbys' copies of users' slots. Open {@link SlotPlanner} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.slot;

import org.jspecify.annotations.NullMarked;
