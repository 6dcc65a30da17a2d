package io.matriarch.agent.sql;

import io.matriarch.agent.system.Redaction;
import io.matriarch.agent.system.ShortLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes the errors of PostgreSQL's programs fit for an event. A schema has passwords in user mappings, subscriptions and function bodies, so of
 * a server's error only the primary message is kept, up to the first value that it quotes.
 */
public final class UpgradeErrors {

    private static final int QUOTED_CHARACTERS = 1_500;
    private static final int LINES_PER_FILE = 20;

    private static final Pattern SEVERITY = Pattern.compile("\\b(?:ERROR|FATAL|PANIC|LOG): {2}");
    private static final Pattern FAILURE = Pattern.compile("\\b(?:ERROR|FATAL|PANIC): {2}");

    /** Either the quoted name of an object, or in group 1 the start of any other quotation. */
    private static final Pattern QUOTATION = Pattern.compile(
            "\\b(?:column|relation|table|view|index|sequence|constraint|function|type|role|schema|database|extension|version|language"
                    + "|collation|class|method|server|subscription|slot|tablespace|parameter|option|library|file|directory)"
                    + " \"[^\"]*+\"|([\"'])");

    private UpgradeErrors() {}

    /** Condenses a program's standard error. What follows a server's first error may be the text of a statement. */
    public static String ofProgram(String errors) {
        var messages = new StringBuilder();
        for (var line : errors.lines().toList()) {
            var severity = SEVERITY.matcher(line);
            if (severity.find()) {
                messages.append(line, 0, severity.end())
                        .append(message(line.substring(severity.end())))
                        .append(' ');
            }
            if (FAILURE.matcher(line).find()) {
                break;
            }
        }
        return brief(messages.isEmpty() ? errors : messages.toString());
    }

    /** Condenses the text of a server's error. */
    public static String message(String text) {
        var line = text.lines().findFirst().orElse("");
        return Redaction.of(QUOTATION
                .matcher(line)
                .results()
                .filter(quotation -> quotation.group(1) != null)
                .findFirst()
                .map(value -> line.substring(0, value.start()) + "***")
                .orElse(line));
    }

    /** The first error in a log, or the first lines of one of pg_upgrade's lists of objects. */
    public static List<String> inFile(Path file) throws IOException {
        try (var reader = ShortLines.of(Files.newInputStream(file), QUOTED_CHARACTERS)) {
            return file.toString().endsWith(".txt")
                    ? reader.lines().limit(LINES_PER_FILE).toList()
                    : reader.lines()
                            .filter(FAILURE.asPredicate())
                            .limit(1)
                            .map(UpgradeErrors::ofProgram)
                            .toList();
        }
    }

    /** The end of a text, on one line. */
    public static String brief(String text) {
        var line = text.lines()
                .map(Redaction::of)
                .collect(Collectors.joining(" "))
                .replaceAll("\\s+", " ")
                .strip();
        return line.length() <= QUOTED_CHARACTERS ? line : "..." + line.substring(line.length() - QUOTED_CHARACTERS);
    }
}
