/**
 * Which standbys have joined, which are synchronous, and what that means for commits and replication slots. It changes
 * no primary by itself. Start with SyncStandbyChoice.
 */
@NullMarked
package io.matriarch.core.replication;

import org.jspecify.annotations.NullMarked;
