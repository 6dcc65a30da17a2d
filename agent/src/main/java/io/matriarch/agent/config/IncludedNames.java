package io.matriarch.agent.config;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the names that a pg_hba.conf takes from other files ({@code @admins}) into its lines, for a host that lacks those files. */
final class IncludedNames {
    private static final Pattern TOKEN = Pattern.compile("#.*|(?:\"[^\"\\n]*\"|[^\\s\",#])+");

    /** As in PostgreSQL. */
    private static final int MAX_LEVELS = 10;

    private IncludedNames() {}

    /** A file that is missing or empty stays a reference, which PostgreSQL then judges. */
    static String inlined(String text, Path file) throws IOException {
        return inlined(text, file, MAX_LEVELS);
    }

    private static String inlined(String text, Path file, int levels) throws IOException {
        var result = new StringBuilder();
        var tokens = TOKEN.matcher(text);
        while (tokens.find()) {
            if (tokens.group().startsWith("@") && levels > 0) {
                var names =
                        namesIn(file.resolveSibling(tokens.group().substring(1).replace("\"", "")), levels - 1);
                tokens.appendReplacement(result, Matcher.quoteReplacement(names.isEmpty() ? tokens.group() : names));
            }
        }
        return tokens.appendTail(result).toString();
    }

    private static String namesIn(Path file, int levels) throws IOException {
        var text = Files.isRegularFile(file) ? ServerFiles.text(file) : "";
        return TOKEN.matcher(inlined(text, file, levels))
                .results()
                .map(MatchResult::group)
                .filter(token -> !token.startsWith("#"))
                .collect(Collectors.joining(","));
    }
}
