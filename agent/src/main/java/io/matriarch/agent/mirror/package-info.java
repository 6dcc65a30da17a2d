/** Copies the backups and archived WAL that a host's repository lacks from the other members. Start with Mirror. */
@NullMarked
package io.matriarch.agent.mirror;

import org.jspecify.annotations.NullMarked;
