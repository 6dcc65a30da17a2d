package io.matriarch.agent.sql;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.value.NameList;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the names of users' objects from the catalog, for messages to an operator. */
public final class ObjectNames {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ObjectNames() {}

    /** The timeouts end the statement in the server too, and stay set in that session. */
    public static <T> Sql.Answer<T> ask(Sql session, Sql.Query<T> question) {
        return session.ask(QUERY_TIMEOUT, connection -> {
            Sql.values(connection, "SET lock_timeout = '1s'; SET statement_timeout = " + QUERY_TIMEOUT.toMillis());
            return question.on(connection);
        });
    }

    /** @param query returns the parts of a qualified name in each row, and then {@code count(*) OVER ()} */
    public static NameList read(Connection connection, String query, int most) throws SQLException {
        var names = new ArrayList<String>();
        var total = 0L;
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query + " LIMIT " + most)) {
            var last = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                var parts = new ArrayList<String>();
                for (var column = 1; column < last; column++) {
                    parts.add(quoted(rows.getString(column)));
                }
                names.add(String.join(".", parts));
                total = rows.getLong(last);
            }
        }
        return new NameList(names, total);
    }

    /** An SQL identifier that can be copied from a terminal: line breaks and other control characters become Unicode escapes. */
    public static String quoted(String name) {
        var identifier = Quoting.identifier(name);
        if (!UNPRINTABLE.matcher(name).find()) {
            return identifier;
        }
        return "U&"
                + UNPRINTABLE
                        .matcher(identifier.replace("\\", "\\\\"))
                        .replaceAll(found -> Matcher.quoteReplacement(
                                "\\+%06X".formatted(found.group().codePointAt(0))));
    }
}
