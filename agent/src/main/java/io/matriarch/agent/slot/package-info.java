/**
 * Replication slots: those of members, the standbys' copies of users' slots, and the checks of their consumers after a
 * promotion. Start with SlotWatch and SlotCopies.
 */
@NullMarked
package io.matriarch.agent.slot;

import org.jspecify.annotations.NullMarked;
