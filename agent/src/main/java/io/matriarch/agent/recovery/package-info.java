/**
 * Builds a data directory from a backup and archived WAL, for a restore, a drill, a branch or a new replica. Start with
 * BackupRecovery.
 */
@NullMarked
package io.matriarch.agent.recovery;

import org.jspecify.annotations.NullMarked;
