package io.matriarch.protocol.access;

import io.matriarch.protocol.value.Require;
import java.util.Optional;

/**
 * Who gave a command, and why. It is stored with the command's events, and no decision depends on it.
 *
 * @param caller the {@link Caller#name}
 * @param address the IP address of the client, or of a proxy
 */
public record Attribution(String caller, Optional<String> address, Optional<String> reason) {

    /** In characters. */
    public static final int LONGEST_REASON = 500;

    /**
     * Checks the reason of a new command; stored ones are read as they are.
     *
     * @throws IllegalArgumentException when it is not one short line of text
     */
    public static String checkedReason(String text) {
        Require.that(
                !text.isBlank()
                        && text.codePointCount(0, text.length()) <= LONGEST_REASON
                        && text.codePoints().noneMatch(Attribution::changesLayout),
                "expected one line of 1 to %s characters, without control characters",
                LONGEST_REASON);
        return text;
    }

    /** Line breaks, terminal escapes and bidirectional overrides could make a line of a log read as another. */
    private static boolean changesLayout(int c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    }

    /** Such as {@code by alice from 10.0.0.7: kernel update}. */
    public String sentence() {
        return "by " + caller + address.map(" from "::concat).orElse("")
                + reason.map(": "::concat).orElse("");
    }
}
