package io.matriarch.agent.logs;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.matriarch.agent.system.PlainJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Renders a record of PostgreSQL's csvlog or jsonlog like one on stderr. */
final class StructuredLog {

    /** The columns of csvlog, by the names that jsonlog has for them. */
    private static final List<String> COLUMNS = List.of(("timestamp user dbname pid remote_host session_id line_num ps"
                    + " session_start vxid txid error_severity state_code message detail hint internal_query"
                    + " internal_position context statement cursor_position location application_name")
            .split(" "));

    private static final List<Map.Entry<String, String>> SUPPLEMENTS = List.of(
            Map.entry("detail", "DETAIL"),
            Map.entry("hint", "HINT"),
            Map.entry("internal_query", "QUERY"),
            Map.entry("context", "CONTEXT"),
            Map.entry("statement", "STATEMENT"));

    /** A quoted field may lack its end, because a huge record is read only in part. */
    private static final Pattern FIELD = Pattern.compile("\\G(?:\"((?:[^\"]++|\"\")*+)\"?|([^,]*+))(?:,|\\z)");

    /**
     * The last columns: backend_type, leader_pid and query_id. No message can imitate them: its quotes are doubled, and
     * the one that opens it follows a comma.
     */
    private static final Pattern END_OF_CSV = Pattern.compile("[^\",]\",\\d*+,-?\\d++\n\\z");

    private static final int END_OF_CSV_BYTES = 48;

    private StructuredLog() {}

    /** Whether a record of csvlog ends before that index. */
    static boolean endsCsv(String text, int index) {
        return END_OF_CSV
                .matcher(text)
                .region(Math.max(0, index - END_OF_CSV_BYTES), index)
                .find();
    }

    static String ofCsv(String record) {
        var fields = new TreeMap<String, String>();
        var field = FIELD.matcher(record);
        for (var i = 0; i < COLUMNS.size() && field.find(); i++) {
            fields.put(
                    COLUMNS.get(i),
                    field.group(1) == null ? field.group(2) : field.group(1).replace("\"\"", "\""));
        }
        return fields.containsKey("message") ? render(name -> fields.getOrDefault(name, "")) : record;
    }

    static String ofJson(String record) {
        try {
            var fields = PlainJson.MAPPER.readTree(record);
            return fields.has("message") ? render(name -> fields.path(name).asText()) : record;
        } catch (JsonProcessingException readInPart) {
            // Passwords are found by the white space around a keyword.
            return record.replace("\\n", "\n").replace("\\r", "\r").replace("\\t", "\t");
        }
    }

    private static String render(UnaryOperator<String> field) {
        var text = new StringBuilder("[").append(field.apply("pid")).append("] ");
        if (!field.apply("user").isEmpty()) {
            text.append(field.apply("user"))
                    .append('@')
                    .append(field.apply("dbname"))
                    .append(' ');
        }
        for (var name : List.of("remote_host", "application_name")) {
            if (!field.apply(name).isEmpty()) {
                text.append(field.apply(name)).append(' ');
            }
        }
        text.append(field.apply("error_severity")).append(":  ").append(indented(field.apply("message")));
        for (var supplement : SUPPLEMENTS) {
            var value = field.apply(supplement.getKey());
            if (!value.isEmpty()) {
                text.append('\n').append(supplement.getValue()).append(":  ").append(indented(value));
            }
        }
        return text.toString();
    }

    private static String indented(String value) {
        return value.replace("\n", "\n\t");
    }
}
