package io.matriarch.persistence.secret;

import io.matriarch.persistence.journal.IdempotencyKeys;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/** Stores an HMAC in place of each request's fingerprint. The plain digest of an inventory would let a reader test guesses of its passwords. */
public final class KeyedFingerprints implements IdempotencyKeys {

    private static final int KEY_BYTES = 32;

    private final IdempotencyKeys stored;
    private final byte[] key;

    /** Blocks. */
    public KeyedFingerprints(IdempotencyKeys stored, InstallationSecrets secrets, SecureRandom random) {
        this.stored = stored;
        this.key = secrets.getOrCreate("fingerprint-key", () -> {
                    var bytes = new byte[KEY_BYTES];
                    random.nextBytes(bytes);
                    return new Secret(HexFormat.of().formatHex(bytes));
                })
                .value()
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Claim claim(Attempt attempt, Instant now) {
        var keyed = keyed(attempt);
        var claim = stored.claim(keyed, now);
        var owner = claim.owner();
        return owner.fingerprint().equals(keyed.fingerprint())
                ? new Claim(new Attempt(owner.key(), attempt.fingerprint(), owner.id()), claim.response())
                : claim;
    }

    @Override
    public void complete(Attempt attempt, Response response) {
        stored.complete(keyed(attempt), response);
    }

    @Override
    public void release(Attempt attempt) {
        stored.release(keyed(attempt));
    }

    private Attempt keyed(Attempt attempt) {
        return new Attempt(
                attempt.key(), HexFormat.of().formatHex(EncryptionKey.hmac(key, attempt.fingerprint())), attempt.id());
    }
}
