/** Runs checks, drills and branches beside a member's server. Open {@link JobRunner} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.job;

import org.jspecify.annotations.NullMarked;
