package io.matriarch.simulator.html;

import io.matriarch.protocol.value.Require;
import java.util.ArrayDeque;
import java.util.Deque;

/** Builds HTML or SVG, escaping text and keeping track of open elements. */
public final class Markup {

    private final StringBuilder out = new StringBuilder(64 * 1024);
    private final Deque<String> open = new ArrayDeque<>();

    /**
     * Begins an element.
     *
     * @param attributes names and values in turn
     */
    public Markup open(String tag, String... attributes) {
        start(tag, attributes);
        out.append('>');
        open.push(tag);
        return this;
    }

    public Markup close() {
        out.append("</").append(open.pop()).append('>');
        if (open.size() < 4) {
            out.append('\n');
        }
        return this;
    }

    public Markup text(String text) {
        escape(text);
        return this;
    }

    /** An element with nothing but text in it. */
    public Markup leaf(String tag, String text, String... attributes) {
        return open(tag, attributes).text(text).close();
    }

    /** An element that has no content: a void one of HTML, or any of SVG. */
    public Markup empty(String tag, String... attributes) {
        start(tag, attributes);
        out.append("/>");
        return this;
    }

    /** Embeds a style sheet or script, which must contain nothing that needs escaping. */
    public Markup source(String tag, String source) {
        Require.that(source.indexOf('<') < 0 && source.indexOf('&') < 0, "an embedded %s contains '<' or '&'", tag);
        start(tag);
        out.append(">\n").append(source).append("</").append(tag).append(">\n");
        return this;
    }

    private void start(String tag, String... attributes) {
        out.append('<').append(tag);
        for (var i = 0; i < attributes.length; i += 2) {
            out.append(' ').append(attributes[i]).append("=\"");
            escape(attributes[i + 1]);
            out.append('"');
        }
    }

    private void escape(String text) {
        for (var i = 0; i < text.length(); i++) {
            var c = text.charAt(i);
            switch (c) {
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '&' -> out.append("&amp;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                default -> out.append(isPrintable(c) ? c : '?');
            }
        }
    }

    private static boolean isPrintable(char c) {
        return c == '\n' || !(Character.isISOControl(c) || Character.isSurrogate(c) || c >= '\uFFFE');
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
