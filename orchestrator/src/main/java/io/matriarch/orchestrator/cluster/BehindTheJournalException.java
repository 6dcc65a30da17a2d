package io.matriarch.orchestrator.cluster;

import io.matriarch.protocol.id.ClusterName;
import java.io.Serial;

/**
 * Another copy of the cluster actor has written to the journal, or the journal has lost events. This actor has to
 * recover before it continues.
 */
final class BehindTheJournalException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    BehindTheJournalException(ClusterName cluster, long ours, long journals) {
        super(
                journals > ours
                        ? "%s: another orchestrator has written events %d to %d".formatted(cluster, ours + 1, journals)
                        : "%s: the journal has lost events %d to %d".formatted(cluster, journals + 1, ours));
    }
}
