/**
 * Copies a repository that is a directory on each host between the promotable members (docs/adr/0070-members-mirror-their-repository.md). Start
 * with {@code Mirror}.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.mirror;

import org.jspecify.annotations.NullMarked;
