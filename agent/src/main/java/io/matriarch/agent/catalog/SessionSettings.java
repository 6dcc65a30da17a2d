package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SqlStep;
import java.sql.Array;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The session settings of a role or a database. Those that are not declared stay. */
public final class SessionSettings {

    /** PostgreSQL reads their value as names between commas, and quotes each. */
    private static final List<String> LISTS = List.of(
            "search_path",
            "temp_tablespaces",
            "local_preload_libraries",
            "session_preload_libraries",
            "shared_preload_libraries");

    private static final String RESET_VALUE = "DEFAULT";

    private SessionSettings() {}

    /** What is set, by name, from a row of {@code pg_db_role_setting}. */
    static SortedMap<String, String> of(@Nullable Array configuration) throws SQLException {
        var settings = new TreeMap<String, String>();
        if (configuration != null) {
            for (var item : (Object[]) configuration.getArray()) {
                var text = item.toString();
                var equals = text.indexOf('=');
                settings.put(text.substring(0, equals), text.substring(equals + 1));
            }
        }
        return settings;
    }

    /**
     * The statements for the declared settings.
     *
     * @param alter the beginning of the statement, such as {@code ALTER ROLE "app"}
     */
    public static List<SqlStep> plan(
            String object, String alter, Map<String, String> declared, Map<String, String> present) {
        var steps = new ArrayList<SqlStep>();
        declared.forEach((name, value) -> {
            var now = present.get(name);
            var setting = Quoting.identifier(name);
            if (value.equalsIgnoreCase(RESET_VALUE)) {
                if (now != null) {
                    steps.add(new SqlStep(object, alter + " RESET " + setting));
                }
            } else if (now == null || !(isList(name) ? items(now) : List.of(now)).equals(values(name, value))) {
                steps.add(new SqlStep(
                        object,
                        alter + " SET " + setting + " TO "
                                + values(name, value).stream()
                                        .map(Quoting::literal)
                                        .collect(Collectors.joining(", "))));
            }
        });
        return steps;
    }

    private static List<String> values(String name, String value) {
        return isList(name) ? items(value) : List.of(unquoted(value, '\''));
    }

    private static boolean isList(String name) {
        return LISTS.contains(name.toLowerCase(Locale.ROOT));
    }

    /** A comma within double quotes is part of a name. */
    private static List<String> items(String list) {
        var items = new ArrayList<String>();
        var start = 0;
        var quoted = false;
        for (var i = 0; i <= list.length(); i++) {
            if (i == list.length() || (list.charAt(i) == ',' && !quoted)) {
                var item = list.substring(start, i).strip();
                var name = unquoted(item, '"');
                items.add(name.equals(item) ? name : name.replace("\"\"", "\""));
                start = i + 1;
            } else if (list.charAt(i) == '"') {
                quoted = !quoted;
            }
        }
        return items;
    }

    /** Inventories quote values as they do in SQL. */
    private static String unquoted(String text, char quote) {
        return text.length() > 1 && text.charAt(0) == quote && text.charAt(text.length() - 1) == quote
                ? text.substring(1, text.length() - 1)
                : text;
    }
}
