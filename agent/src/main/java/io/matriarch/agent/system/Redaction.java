package io.matriarch.agent.system;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Takes passwords out of log lines, because more people can read Loki and events than a host's files. Matriarch logs
 * none, but PostgreSQL logs every failed statement.
 */
public final class Redaction {

    private static final String INSTEAD = "$1***";

    /**
     * A string literal or a bare word after "password". All repetition is possessive, so no line makes it slow or
     * overflows the stack. An unterminated literal ends with the text.
     */
    private static final Pattern SECRET = Pattern.compile("""
            (\\bpassword\\s*+=?+\\s*+)\
            (?:(?:E|U&)?+'(?:[^'\\\\]|\\\\.|'')*+(?:'|$)|\\$(\\w*+)\\$(?:(?!\\$\\2\\$).)*+(?:\\$\\2\\$|$)|(?<==\\s{0,9})[^\\s'"]++)\
            """, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** It stops at the next URL, so that a text of many takes linear time. */
    private static final Pattern IN_URL = Pattern.compile("(://[^:/@\\s]*+:)(?:(?!://)[^@\\s])++(?=@)");

    private Redaction() {}

    public static String of(String line) {
        // Few lines have either, and a plain search is many times faster.
        var text = line.toLowerCase(Locale.ROOT).contains("password")
                ? SECRET.matcher(line).replaceAll(INSTEAD)
                : line;
        return text.contains("://") ? IN_URL.matcher(text).replaceAll(INSTEAD) : text;
    }
}
