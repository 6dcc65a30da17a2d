package io.matriarch.orchestrator.yaml;

import io.matriarch.orchestrator.yaml.YamlReading.Flaw;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects Unicode spaces that YAML does not treat as whitespace. Text that was copied from a web page often has them.
 */
final class UnicodeSpace {

    private static final String ANY = "[\\u00a0\\u1680\\u2000-\\u200b\\u202f\\u205f\\u3000]";
    private static final Pattern BLANK = Pattern.compile(ANY);
    private static final Pattern FIRST = Pattern.compile("(?:^[ \\t]*|[:-])(" + ANY + ")");

    private UnicodeSpace() {}

    /** Finds one in the indentation of a line, or after a colon or a dash. {@code line} is 1-based. */
    static Optional<Flaw> in(String text, int line) {
        return text.lines().skip(Math.max(0, line - 1)).findFirst().flatMap(content -> {
            var first = FIRST.matcher(content);
            return first.find()
                    ? Optional.of(new Flaw(
                            "",
                            line,
                            first.start(1) + 1,
                            "",
                            problem(first.group(1).charAt(0))))
                    : Optional.empty();
        });
    }

    /** The error for a key that starts with one. */
    static Optional<String> before(String name) {
        return BLANK.matcher(name).lookingAt() ? Optional.of(problem(name.charAt(0))) : Optional.empty();
    }

    private static String problem(char blank) {
        return "%s (U+%04X) is not whitespace in YAML; replace it with an ordinary space"
                .formatted(blank == '\u00a0' ? "a non-breaking space" : "this character", (int) blank);
    }
}
