package io.matriarch.persistence.token;

import io.matriarch.protocol.access.Attribution;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The named tokens of all orchestrators. Calls block, and may throw a {@code JournalException}. */
public interface TokenStore {

    /** An expired or revoked token may be dropped from the list after this time. The audit log keeps it. */
    Duration LISTED_FOR = Duration.ofDays(30);

    /** By name. */
    List<StoredToken> list();

    /** Stores it, in place of an expired or revoked token of its name. Returns false if an active token has the name. */
    boolean create(StoredToken token, Attribution by);

    /** Returns the token as it is now; empty if there is none of that name. A second revocation changes nothing. */
    Optional<StoredToken> revoke(String name, Instant now, Attribution by);
}
