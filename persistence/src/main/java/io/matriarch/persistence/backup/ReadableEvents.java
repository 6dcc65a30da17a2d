package io.matriarch.persistence.backup;

import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.persistence.serialization.UnreadablePayloadException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes each cluster's events as they pass into a backup. A restore replays them, and would refuse the whole file for one that is unreadable. */
final class ReadableEvents implements Rows.Sink {

    private final JournalCodec codec = new JournalCodec();

    /** Empty in other tables than that of events. */
    private List<String> columns = List.of();

    @Override
    public void table(String name, List<String> names) {
        columns = name.equals(Tables.EVENTS) ? names : List.of();
    }

    @Override
    public void row(List<@Nullable Object> values) {
        if (!columns.isEmpty()
                && values.get(columns.indexOf("persistence_id")) instanceof String id
                && id.startsWith(PersistenceIds.CLUSTER_PREFIX)
                && values.get(columns.indexOf("event_ser_manifest")) instanceof String manifest
                && values.get(columns.indexOf("event_payload")) instanceof byte[] payload) {
            try {
                codec.decodeEvent(manifest, payload);
            } catch (UnreadablePayloadException unreadable) {
                throw new JournalException(
                        "a backup of this journal could not be restored: event %s of %s, %s, is unreadable"
                                .formatted(values.get(columns.indexOf("sequence_number")), id, manifest),
                        unreadable);
            }
        }
    }
}
