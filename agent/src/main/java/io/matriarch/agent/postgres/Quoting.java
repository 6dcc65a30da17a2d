package io.matriarch.agent.postgres;

/**
 * Names and values as text of SQL and of configuration files.
 *
 * @see <a href="https://www.postgresql.org/docs/15/sql-syntax-lexical.html">Lexical structure</a>
 */
public final class Quoting {

    private Quoting() {}

    /** A name in SQL: {@code "my ""role"""}. */
    public static String identifier(String name) {
        return '"' + requireNoNul(name).replace("\"", "\"\"") + '"';
    }

    /** A string in SQL, whatever {@code standard_conforming_strings} is. */
    public static String literal(String value) {
        var quoted = '\'' + requireNoNul(value).replace("'", "''").replace("\\", "\\\\") + '\'';
        return value.contains("\\") ? " E" + quoted : quoted;
    }

    /** A value in postgresql.conf, on one line. */
    public static String setting(String value) {
        return '\''
                + requireNoNul(value)
                        .replace("\\", "\\\\")
                        .replace("'", "''")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '\'';
    }

    /** The inverse of {@link #setting}. */
    public static String settingValue(String quoted) {
        var value = new StringBuilder();
        for (var i = 1; i < quoted.length() - 1; i++) {
            var next = quoted.charAt(i);
            if (next == '\\' || next == '\'') {
                i++;
                next = switch (quoted.charAt(i)) {
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    default -> quoted.charAt(i);
                };
            }
            value.append(next);
        }
        return value.toString();
    }

    /** A value in a connection string of libpq. */
    public static String connectionValue(String value) {
        return '\'' + requireNoNul(value).replace("\\", "\\\\").replace("'", "\\'") + '\'';
    }

    /** A field of a password file. */
    public static String passwordField(String value) {
        return requireNoNul(value).replace("\\", "\\\\").replace(":", "\\:");
    }

    private static String requireNoNul(String text) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("PostgreSQL text cannot contain a NUL character");
        }
        return text;
    }
}
