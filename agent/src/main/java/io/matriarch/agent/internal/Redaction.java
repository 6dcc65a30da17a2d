package io.matriarch.agent.internal;

import java.util.regex.Pattern;

/**
 * Takes passwords out of lines, since more people read Loki and events than a node's files. Matriarch writes none, but PostgreSQL logs a statement
 * that has failed, whatever is in it.
 */
public final class Redaction {

    private static final String INSTEAD = "$1***";

    /**
     * A string literal or a bare word after "password", or what stands between name and host in a URL. All repetition is possessive: no
     * line makes it slow, or its stack deep. What does not end ends with its line.
     */
    private static final Pattern SECRET = Pattern.compile("""
            (\\bpassword\\s*+=?+\\s*+)\
            (?:(?:E|U&)?+'(?:[^'\\\\]|\\\\.|'')*+(?:'|$)|\\$(\\w*+)\\$(?:(?!\\$\\2\\$).)*+(?:\\$\\2\\$|$)|(?<==\\s{0,9})[^\\s'"]++)\
            """, Pattern.CASE_INSENSITIVE);

    private static final Pattern IN_URL = Pattern.compile("(://[^:/@\\s]*+:)[^@\\s]++(?=@)");

    private Redaction() {}

    public static String of(String line) {
        return IN_URL.matcher(SECRET.matcher(line).replaceAll(INSTEAD)).replaceAll(INSTEAD);
    }
}
