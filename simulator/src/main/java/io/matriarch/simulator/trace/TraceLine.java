package io.matriarch.simulator.trace;

import java.util.List;
import java.util.Locale;

/**
 * One line of a printed trace.
 *
 * @param who the actor or observer
 * @param details below it, a line each
 */
record TraceLine(long atNanos, Mark mark, String who, String text, List<String> details) {

    private static final int WHO_WIDTH = 14;
    private static final String INDENT = " ".repeat(30);

    /** The sign that marks the kind of line. */
    enum Mark {
        PLAIN(' '),
        FAULT('*'),
        DECISION('>'),
        OUTAGE('~'),
        VIOLATION('!');

        private final char sign;

        Mark(char sign) {
            this.sign = sign;
        }
    }

    TraceLine {
        details = List.copyOf(details);
    }

    static TraceLine of(long atNanos, Mark mark, String who, String text) {
        return new TraceLine(atNanos, mark, who, text, List.of());
    }

    TraceLine at(String site) {
        return who.startsWith(site) ? this : new TraceLine(atNanos, mark, site + " " + who, text, details);
    }

    /** As it is printed; several lines when it has details. */
    String printed() {
        var printed = new StringBuilder(
                String.format(Locale.ROOT, "%10.4f %c %-" + WHO_WIDTH + "s  %s", atNanos / 1e9, mark.sign, who, text));
        details.forEach(detail -> printed.append('\n').append(INDENT).append(detail));
        return printed.toString();
    }
}
