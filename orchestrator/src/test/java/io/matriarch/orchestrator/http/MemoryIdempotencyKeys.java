package io.matriarch.orchestrator.http;

import io.matriarch.persistence.journal.IdempotencyKeys;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/** Idempotency keys of one process, for an API without a journal database. */
final class MemoryIdempotencyKeys implements IdempotencyKeys {

    private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();

    private record Entry(Claim claim, Instant created) {}

    @Override
    public synchronized Claim claim(Attempt attempt, Instant now) {
        var oldest = now.minus(KEPT_FOR);
        entries.values().removeIf(entry -> !entry.created().isAfter(oldest));
        var entry = entries.computeIfAbsent(attempt.key(), _ -> new Entry(new Claim(attempt, Optional.empty()), now));
        while (entries.size() > MOST) {
            entries.pollFirstEntry();
        }
        return entry.claim();
    }

    @Override
    public synchronized void complete(Attempt attempt, Response response) {
        owned(attempt)
                .ifPresent(entry -> entries.put(
                        attempt.key(), new Entry(new Claim(attempt, Optional.of(response)), entry.created())));
    }

    @Override
    public synchronized void release(Attempt attempt) {
        owned(attempt).ifPresent(_ -> entries.remove(attempt.key()));
    }

    private Optional<Entry> owned(Attempt attempt) {
        return Optional.ofNullable(entries.get(attempt.key()))
                .filter(entry -> entry.claim().owner().equals(attempt));
    }
}
