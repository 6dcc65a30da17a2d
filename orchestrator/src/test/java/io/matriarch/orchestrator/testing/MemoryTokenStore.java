package io.matriarch.orchestrator.testing;

import io.matriarch.persistence.token.StoredToken;
import io.matriarch.persistence.token.TokenStore;
import io.matriarch.protocol.access.Attribution;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tokens of a server that has no database. They end with the process. */
final class MemoryTokenStore implements TokenStore {

    private final SortedMap<String, StoredToken> tokens = new TreeMap<>();

    @Override
    public synchronized List<StoredToken> list() {
        return List.copyOf(tokens.values());
    }

    @Override
    public synchronized boolean create(StoredToken token, Attribution by) {
        return token.equals(tokens.merge(
                token.name(), token, (old, _) -> old.state(token.created()) == StoredToken.State.ACTIVE ? old : token));
    }

    @Override
    public synchronized Optional<StoredToken> revoke(String name, Instant now, Attribution by) {
        return Optional.ofNullable(
                tokens.computeIfPresent(name, (_, old) -> old.revoked().isPresent() ? old : old.revokedAt(now)));
    }
}
