package io.matriarch.agent.login;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;

/** How a login has ended. */
public sealed interface LoginResult {

    /** A path in the data directory, or the name of a shared memory segment. Neither is translated. */
    Pattern DATA_FILE = Pattern.compile("\\b(?:base|global|pg_[a-z]+)/\\w|/PostgreSQL\\.\\d");

    record Accepted() implements LoginResult {}

    /** @param state the SQLSTATE */
    record Refused(String state, String message) implements LoginResult {}

    /** Nothing listens, or the connection was closed without an error. */
    record Unreachable(String message) implements LoginResult {}

    record TimedOut() implements LoginResult {}

    static LoginResult of(SQLException failure) {
        var message = String.valueOf(failure.getMessage());
        if (message.equals(NoPassword.ASKED)) {
            return new Accepted();
        }
        if (failure instanceof PSQLException sent && sent.getServerErrorMessage() != null) {
            return new Refused(String.valueOf(failure.getSQLState()), shortened(message));
        }
        return switch (failure.getCause()) {
            case SocketTimeoutException _ -> new TimedOut();
            case EOFException _ -> new Unreachable("the connection was closed");
            case IOException cause -> new Unreachable(shortened(String.valueOf(cause.getMessage())));
            case null, default -> new Unreachable(shortened(message));
        };
    }

    private static String shortened(String message) {
        var line = message.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), 200));
    }

    default boolean isRefusedWith(String state) {
        return this instanceof Refused refused && refused.state().equals(state);
    }

    /** Empty also at a limit on connections, which is reported elsewhere. */
    default Optional<String> problem() {
        return switch (this) {
            case Accepted _ -> Optional.empty();
            case Refused refused -> Optional.of(refused.message()).filter(_ -> !isRefusedWith("53300"));
            case Unreachable(var message) -> Optional.of(message);
            case TimedOut _ -> Optional.of("no answer");
        };
    }

    /**
     * Whether the error is about the server's files, shared memory or state. Those about resources (class 53), roles and databases are not, nor
     * is XX000, which every error without a code of its own has.
     * A file that may not be opened has the SQLSTATE of a missing privilege.
     */
    default boolean isServerFault() {
        return this instanceof Refused(var state, var message)
                && (state.startsWith("58")
                        || state.equals("XX001")
                        || state.equals("XX002")
                        || (state.equals("42501")
                                && (message.contains("could not open")
                                        || DATA_FILE.matcher(message).find()))
                        || state.equals("57P03"));
    }
}
