package io.matriarch.protocol.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Splits a command into words by the quoting rules of a POSIX shell, as Patroni does with a callback. Nothing is expanded. */
public final class CommandLine {

    public static final String RULE =
            "one line with the absolute path of a program and its arguments, quoted as in a shell, of at most 4096 characters";

    private static final int LONGEST = 4096;

    private CommandLine() {}

    /** The words; empty if {@code text} breaks {@link #RULE}. */
    public static Optional<List<String>> words(String text) {
        var line = text.strip();
        if (line.length() > LONGEST || line.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
            return Optional.empty();
        }
        return split(line).filter(words -> !words.isEmpty() && words.getFirst().startsWith("/"));
    }

    private static Optional<List<String>> split(String line) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        var inWord = false;
        var quote = 0;
        var escaped = false;
        for (var c : (line + " ").toCharArray()) {
            if (escaped) {
                word.append(quote == '"' && c != '"' && c != '\\' ? "\\" : "").append(c);
                escaped = false;
            } else if (c == '\\' && quote != '\'') {
                escaped = true;
                inWord = true;
            } else if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
                inWord = true;
            } else if (quote != 0 || (c != ' ' && c != '\t')) {
                word.append(c);
                inWord = true;
            } else if (inWord) {
                words.add(word.toString());
                word.setLength(0);
                inWord = false;
            }
        }
        // The added blank ends the last word, unless a quote or a backslash is still open.
        return inWord ? Optional.empty() : Optional.of(List.copyOf(words));
    }
}
