/**
 * Detects a journal that is older than its cluster, and brings it up to date from etcd and the agents. It changes
 * nothing on a host. Start with JournalRecovery.
 */
@NullMarked
package io.matriarch.core.journal;

import org.jspecify.annotations.NullMarked;
