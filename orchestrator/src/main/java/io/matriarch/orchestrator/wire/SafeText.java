package io.matriarch.orchestrator.wire;

/** Makes a client's input safe to show in a message or log. */
public final class SafeText {

    private static final int MAX_LENGTH = 128;

    private SafeText() {}

    /** Cuts {@code value} to 128 characters, and replaces control and undefined characters with a question mark. */
    public static String of(String value) {
        var line = value.codePoints()
                .limit(MAX_LENGTH)
                .map(c -> Character.isISOControl(c) || !Character.isDefined(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return value.codePointCount(0, value.length()) > MAX_LENGTH ? line + "..." : line;
    }
}
