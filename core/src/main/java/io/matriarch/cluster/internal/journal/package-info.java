/**
 * Decides how a journal that is behind its cluster catches up, and which member's history counts. Open {@link JournalRecovery}
 * first.
 */
@NullMarked
package io.matriarch.cluster.internal.journal;

import org.jspecify.annotations.NullMarked;
