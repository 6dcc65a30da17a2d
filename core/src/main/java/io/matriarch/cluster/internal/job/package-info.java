/**
 * Decides checks, drills and branches. They run beside a member's server and never change who is primary. Start with
 * {@link io.matriarch.cluster.internal.job.JobDecider}.
 */
@NullMarked
package io.matriarch.cluster.internal.job;

import org.jspecify.annotations.NullMarked;
