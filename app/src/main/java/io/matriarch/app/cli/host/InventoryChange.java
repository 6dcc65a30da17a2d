package io.matriarch.app.cli.host;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The text of an inventory in which one host has taken the place of another, in every group. */
record InventoryChange(String before, String after) {

    static InventoryChange of(String text, String oldHost, int oldSeq, String newHost, int newSeq) {
        var host = "(?<![\\w.-])" + Pattern.quote(oldHost) + "(?![\\w.-]|:[0-9a-f:])";
        // The host's variables follow in braces, or on lines that are indented further.
        var variables = "['\"]?[ \\t]*:[ \\t]*(?:\\{(?:[^{}]|\\{[^{}]*})*?|(?:#.*)?\\R(?:\\1 +.*\\R)*?\\1 +)";
        var seq = Pattern.compile("(?m)^( *+).*?" + host + variables + "pg_seq *: *(" + oldSeq + ")\\b")
                .matcher(text);
        var numbered = seq.find() ? text.substring(0, seq.start(2)) + newSeq + text.substring(seq.end(2)) : text;
        return new InventoryChange(
                text, numbered.replaceAll(host + "(?=['\"]?[ \\t]*:)", Matcher.quoteReplacement(newHost)));
    }

    /** Each changed line, with its number. */
    List<String> lines() {
        var old = before.lines().toList();
        var changed = after.lines().toList();
        return IntStream.range(0, old.size())
                .filter(i -> !old.get(i).equals(changed.get(i)))
                .boxed()
                .flatMap(i ->
                        Stream.of("%4d - %s".formatted(i + 1, old.get(i)), "%4d + %s".formatted(i + 1, changed.get(i))))
                .toList();
    }
}
