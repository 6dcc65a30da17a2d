package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * A member cannot read WAL that it has written or received.
 *
 * @param readable where its recovery would end; absent if it would not reach a consistent state, or that is unknown
 * @param cause the message, with PostgreSQL's error if there is one
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record WalDamage(Optional<Lsn> readable, String cause) {

    /** For {@code list} and the journal. */
    public String sentence() {
        return "damaged storage: " + cause;
    }
}
