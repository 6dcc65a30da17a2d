package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A row of {@code pg_stat_activity}. Its times are by the server's clock.
 *
 * @param pid its process ID
 * @param type its {@code backend_type}
 * @param internal whether it belongs to PostgreSQL, to replication or to Matriarch; such a session cannot be ended
 * @param role who has logged in
 * @param database where
 * @param application its {@code application_name}, which the client chooses
 * @param state such as {@code active} or {@code idle in transaction}
 * @param waitEvent type and name, such as {@code IPC:SyncRep}
 * @param backendStart when it began
 * @param transactionStart absent outside of a transaction
 * @param stateChange when its present statement began, or its last one ended
 * @param statement the first 1,024 bytes of its present or last statement; only for an admin
 * @param lock the lock for which it waits
 * @param peer the address and port that PostgreSQL sees; absent on the Unix socket
 * @param origin where its client is
 */
@Schema("Session")
@Withers
public record Session(
        int pid,
        String type,
        boolean internal,
        Optional<String> role,
        Optional<String> database,
        Optional<String> application,
        Optional<String> state,
        Optional<String> waitEvent,
        Instant backendStart,
        Optional<Instant> transactionStart,
        Optional<Instant> stateChange,
        Optional<String> statement,
        Optional<LockWait> lock,
        Optional<String> peer,
        SessionOrigin origin)
        implements SessionBuilder.With {

    public static final String AUTOVACUUM = "autovacuum worker";
    /** What a commit waits for. In lower case, because versions differ in that. */
    public static final List<String> WAITS_OF_A_COMMIT = List.of("syncrep", "walwrite", "walsync");

    public boolean runsStatement() {
        return state.filter("active"::equals).isPresent();
    }

    /** Whether it waits for a synchronous standby, or for WAL to reach the disk. */
    public boolean mayBeCommitting() {
        return waitEvent
                .map(event -> event.substring(event.indexOf(':') + 1).toLowerCase(Locale.ROOT))
                .filter(WAITS_OF_A_COMMIT::contains)
                .isPresent();
    }

    /** The sessions in its way; none unless it waits for a lock. */
    public List<Integer> blockers() {
        return lock.map(LockWait::blockedBy).orElse(List.of());
    }
}
