package io.matriarch.orchestrator.yaml;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Gives SnakeYAML's scanner a text that is in memory. The library's own reader copies its window for every 1,024 characters of a word or a
 * comment, which takes quadratic time. Offsets count UTF-16 units here; the scanner only hands them back.
 */
final class TextCursor extends StreamReader {

    private static final int[] NO_SNIPPET = {};
    private static final String LINE_BREAKS = "\n\u0085\u2028\u2029";

    private final String text;
    private int index;
    private int line;
    private int column;

    TextCursor(String text) {
        super("");
        this.text = text;
        text.codePoints().filter(point -> !isPrintable(point)).findFirst().ifPresent(point -> {
            throw new ReaderException("", text.indexOf(point), point, "special characters are not allowed");
        });
    }

    @Override
    public Mark getMark() {
        return new Mark("", index, line, column, NO_SNIPPET, 0);
    }

    @Override
    public void forward() {
        forward(1);
    }

    @Override
    public void forward(int length) {
        var end = Math.min(index + length, text.length());
        while (index < end) {
            var passed = text.charAt(index++);
            if (LINE_BREAKS.indexOf(passed) >= 0 || (passed == '\r' && peek() != '\n')) {
                line++;
                column = 0;
            } else if (passed != '\uFEFF' && !Character.isLowSurrogate(passed)) {
                column++;
            }
        }
    }

    @Override
    public int peek() {
        return peek(0);
    }

    @Override
    public int peek(int ahead) {
        return index + ahead < text.length() ? text.charAt(index + ahead) : 0;
    }

    @Override
    public String prefix(int length) {
        return text.substring(index, Math.min(index + length, text.length()));
    }

    @Override
    public String prefixForward(int length) {
        var prefix = prefix(length);
        forward(length);
        return prefix;
    }

    @Override
    public int getColumn() {
        return column;
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }
}
