package io.matriarch.app.cli.shell;

import java.util.regex.Pattern;

/** Text of a database's users, made safe for a terminal. */
public final class PlainText {

    /** Control characters, line separators, and those that are invisible or change the direction of writing. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private PlainText() {}

    /** One line. Tabs and line breaks become spaces, and other unsafe characters question marks. */
    public static String line(String text) {
        return UNSAFE.matcher(text).replaceAll(found -> "\t\r\n".contains(found.group()) ? " " : "?");
    }
}
