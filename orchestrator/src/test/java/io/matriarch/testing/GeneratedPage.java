package io.matriarch.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A page in {@code docs/} that a test named {@code *ReferenceTest} generates. {@code -Dreference.write} rewrites it. */
public final class GeneratedPage {

    private static final String REGENERATE =
            "mvn test -Dtest='*ReferenceTest' -Dsurefire.failIfNoSpecifiedTests=false -Dreference.write";

    private GeneratedPage() {}

    /**
     * Fails unless the page has this body.
     *
     * @param source what to edit instead of the page
     */
    public static void assertCurrent(String name, String source, String body) throws IOException {
        var page = Path.of("../docs", name);
        var text =
                "<!-- Generated from %s. Do not edit; run: %s -->\n\n%s\n".formatted(source, REGENERATE, body.strip());
        if (System.getProperty("reference.write") != null) {
            Files.writeString(page, text);
        }
        assertThat(page)
                .as("docs/%s is generated from %s; regenerate it with: %s", name, source, REGENERATE)
                .hasContent(text);
    }

    /** A row of a Markdown table. */
    public static String row(String... cells) {
        var row = new StringBuilder("|");
        for (var cell : cells) {
            row.append(' ').append(prose(cell).replace("|", "\\|")).append(" |");
        }
        return row.append('\n').toString();
    }

    /** The head of a Markdown table. */
    public static String head(String... columns) {
        return row(columns) + "|---".repeat(columns.length) + "|\n";
    }

    /** Escapes what Markdown would take for an HTML tag, except in code spans. */
    public static String prose(String text) {
        var parts = text.split("`", -1);
        for (var i = 0; i < parts.length; i += 2) {
            parts[i] = parts[i].replace("<", "&lt;");
        }
        return String.join("`", parts);
    }
}
