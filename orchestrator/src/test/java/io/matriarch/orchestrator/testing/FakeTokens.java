package io.matriarch.orchestrator.testing;

import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.persistence.token.TokenStore;
import io.matriarch.protocol.access.Attribution;
import java.sql.SQLTransientConnectionException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Tokens in memory, in a database that a test can make unreachable. */
public final class FakeTokens implements TokenStore {

    public volatile boolean unreachable;

    private final TokenStore tokens = new MemoryTokenStore();

    @Override
    public List<StoredToken> list() {
        return reached().list();
    }

    @Override
    public boolean create(StoredToken token, Attribution by) {
        return reached().create(token, by);
    }

    @Override
    public Optional<StoredToken> revoke(String name, Instant now, Attribution by) {
        return reached().revoke(name, now, by);
    }

    private TokenStore reached() {
        if (unreachable) {
            throw new JournalException("cannot connect", new SQLTransientConnectionException());
        }
        return tokens;
    }
}
