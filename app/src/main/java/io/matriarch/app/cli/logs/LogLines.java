package io.matriarch.app.cli.logs;

import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.orchestrator.logs.LogsBody.Entry;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Collectors;

/** An entry as text for a terminal. */
final class LogLines {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private LogLines() {}

    /** Further lines are indented, so that no text can pass for another entry. */
    static String of(Entry entry) {
        var head = "%s%s %s %-10s "
                .formatted(TIME.format(entry.time()), entry.estimated() ? "~" : " ", entry.instance(), entry.source());
        var text = entry.text()
                .lines()
                .map(line -> PlainText.line(line.replace("\t", "    ")))
                .collect(Collectors.joining("\n    "));
        return PlainText.line(head) + text + (entry.truncated() ? " [truncated]" : "");
    }
}
