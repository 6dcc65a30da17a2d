package io.matriarch.persistence.journal;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The requests that carried an idempotency key, with their responses. A key is kept for {@link #KEPT_FOR}, and only the newest
 * {@link #MOST} keys are. Every method blocks, may be repeated, and may throw {@link JournalException}.
 */
public interface IdempotencyKeys {

    Duration KEPT_FOR = Duration.ofHours(24);
    int MOST = 1_000;

    /**
     * One try to run a request.
     *
     * @param fingerprint a digest of the request, at most 64 characters
     * @param id differs from that of every other attempt, at most 64 characters
     */
    record Attempt(String key, String fingerprint, String id) {}

    /** @param body not copied */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and it can be megabytes
    record Response(int status, String contentType, byte[] body) {}

    /**
     * The attempt that owns a key.
     *
     * @param response empty while it runs, and for ever if its server died
     */
    record Claim(Attempt owner, Optional<Response> response) {}

    /** Gives the key to {@code attempt} unless another attempt owns it, and returns the owner. */
    Claim claim(Attempt attempt, Instant now);

    /** Stores the response, if {@code attempt} owns its key. */
    void complete(Attempt attempt, Response response);

    /** Frees the key for another attempt, if {@code attempt} owns it. */
    void release(Attempt attempt);
}
