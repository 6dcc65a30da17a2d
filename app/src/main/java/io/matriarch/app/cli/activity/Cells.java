package io.matriarch.app.cli.activity;

import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** How the tables of {@code matriarch activity} show their values. */
final class Cells {

    private static final int STATEMENT_LENGTH = 70;

    private Cells() {}

    /** Users choose the names of roles, databases, tables and applications. */
    static void add(Table table, String... cells) {
        table.add(Stream.of(cells).map(PlainText::line).toArray(String[]::new));
    }

    /** An empty line, the heading, and the indented table. */
    static List<String> section(String heading, Table table) {
        return Stream.concat(Stream.of("", heading), table.lines().stream().map("  "::concat))
                .toList();
    }

    static String statement(String text, boolean whole) {
        var line = text.strip().replaceAll("\\s+", " ");
        return whole || line.codePointCount(0, line.length()) <= STATEMENT_LENGTH
                ? line
                : line.substring(0, line.offsetByCodePoints(0, STATEMENT_LENGTH - 3)) + "...";
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    static String age(Instant since, Instant now) {
        return Amounts.duration(since.isAfter(now) ? Duration.ZERO : Duration.between(since, now));
    }
}
