/**
 * Backups and WAL archiving with pgBackRest: its configuration, repositories, stanza ownership and expiry. It knows
 * nothing of restores, jobs or mirrors. Start with BackrestRepository.
 */
@NullMarked
package io.matriarch.agent.backup;

import org.jspecify.annotations.NullMarked;
