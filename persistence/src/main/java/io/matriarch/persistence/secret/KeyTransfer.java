package io.matriarch.persistence.secret;

import io.matriarch.persistence.journal.JournalException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Makes the secrets of a restored or migrated journal readable with the target's key file.
 *
 * @param source the key file of the journal that was copied, where one is known
 * @param target the key file of the copy
 */
public record KeyTransfer(Optional<Path> source, Path target, SecureRandom random) {

    /** What was needed. */
    public enum Outcome {
        /** No secret is encrypted. */
        UNENCRYPTED,
        /** The target has the key already. */
        SAME_KEY,
        /** The target had no key file, and has the source's key now. */
        KEY_COPIED,
        /** The secrets are now encrypted with the target's own key. */
        REENCRYPTED,
        /** Neither has a key file. No orchestrator starts until the key is in the target's. */
        KEY_MISSING
    }

    /** @param keyId of the key that the copy needs */
    public record Result(Outcome outcome, Optional<String> keyId) {}

    /**
     * To be called in the transaction that has copied the rows.
     *
     * @throws JournalException if there is a key file, and no key fits
     */
    public Result run(Connection connection) throws SQLException {
        var table = SecretTable.read(connection);
        if (table.keyIds().isEmpty()) {
            return new Result(Outcome.UNENCRYPTED, Optional.empty());
        }
        var needed = table.keyIds().getFirst();
        var own = EncryptionKey.read(target);
        if (own.filter(key -> key.id().equals(needed)).isPresent()) {
            return new Result(Outcome.SAME_KEY, Optional.of(needed));
        }
        var given = source.flatMap(EncryptionKey::read);
        if (own.isEmpty() && given.isEmpty()) {
            return new Result(Outcome.KEY_MISSING, Optional.of(needed));
        }
        var key = given.filter(found -> List.of(found.id()).containsAll(table.keyIds()))
                .orElseThrow(() -> new JournalException(
                        "the secrets are encrypted with key %s, but %s holds %s; pass that key with --key-file"
                                .formatted(
                                        needed,
                                        given.isPresent() ? source.orElseThrow() : target,
                                        given.or(() -> own).orElseThrow())));
        if (own.isEmpty()) {
            key.writeTo(target);
            return new Result(Outcome.KEY_COPIED, Optional.of(needed));
        }
        table.recode(connection, new SecretCodec(key, false, random), new SecretCodec(own.get(), true, random));
        return new Result(Outcome.REENCRYPTED, own.map(EncryptionKey::id));
    }
}
