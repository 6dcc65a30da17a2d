/**
 * Checks, drills and branches: jobs that run beside a member's server and change nothing in the cluster. The JSON is a stored format; the
 * classes are not for use outside Matriarch. Start with {@link io.matriarch.protocol.internal.job.SideJob}.
 */
@NullMarked
package io.matriarch.protocol.internal.job;

import org.jspecify.annotations.NullMarked;
