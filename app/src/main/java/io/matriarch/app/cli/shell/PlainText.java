package io.matriarch.app.cli.shell;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.matriarch.orchestrator.wire.WireJson;
import java.util.regex.Pattern;

/** Text of a database's users, made safe for a terminal. */
public final class PlainText {

    /** Control characters, line separators, and those that are invisible or change the direction of writing. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final ObjectWriter JSON = WireJson.lenient().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private PlainText() {}

    /** JSON in which escapes leave nothing that a terminal would act on. */
    public static String json(Object value, boolean onOneLine) {
        try {
            return (onOneLine ? JSON : JSON.withDefaultPrettyPrinter()).writeValueAsString(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException(bug);
        }
    }

    /** One line. Tabs and line breaks become spaces, and other unsafe characters question marks. */
    public static String line(String text) {
        return UNSAFE.matcher(text).replaceAll(found -> "\t\r\n".contains(found.group()) ? " " : "?");
    }
}
