package io.matriarch.protocol.activity;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An order to cancel a session's statement, or to terminate the session. It has no effect on a later session with the same process ID.
 * It is stored in the journal, so it holds no statement.
 *
 * @param stateChange if present, the order holds only while the session is in the state that it entered then
 * @param transactionStart if present, the order holds only during that transaction
 * @param client its real address
 */
public record SessionOrder(
        Action action,
        int pid,
        Instant backendStart,
        Optional<Instant> stateChange,
        Optional<Instant> transactionStart,
        Optional<String> role,
        Optional<String> database,
        Optional<String> client) {

    /** What is ended: the running statement, or the session. */
    public enum Action {
        CANCEL,
        TERMINATE;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What became of an order. */
    public enum Outcome {
        DONE,
        /** The session is no longer as the order describes it, so it got no signal. */
        OUTDATED,
        /** The session got the signal, and has not exited yet. */
        STILL_RUNS
    }

    /** Such as {@code session 4711 (app in shop, from 10.0.0.5:40312)}. It is one line, whatever names users have chosen. */
    public String session() {
        var details = Stream.of(role, database.map(" in "::concat), client.map(", from "::concat))
                .flatMap(Optional::stream)
                .collect(Collectors.joining())
                .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?")
                .strip();
        return "session " + pid + (details.isEmpty() ? "" : " (" + details + ")");
    }

    /** Such as {@code cancel the statement of session 4711 (...) on pg-test-1}. */
    public String words(InstanceId instance) {
        return "%s %s on %s"
                .formatted(action == Action.CANCEL ? "cancel the statement of" : "terminate", session(), instance);
    }
}
