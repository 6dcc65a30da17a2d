package io.matriarch.orchestrator.yaml;

import io.matriarch.orchestrator.yaml.YamlReading.Flaw;
import io.matriarch.orchestrator.yaml.YamlReading.Malformed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Parses text into {@link YamlNode}s by Ansible's rules: {@code off} is false, {@code 010} is eight, {@code <<} merges.
 * Unlike Ansible it refuses a duplicate key, because one value would be lost silently.
 */
public final class YamlReader {

    public static final int LARGEST_BYTES = 8 * 1024 * 1024;
    public static final int MAX_DEPTH = 50;

    private static final int LONGEST_QUOTE = 300;

    private YamlReader() {}

    /** Reads exactly one document. No input makes it throw, recurse without limit or instantiate classes. */
    public static YamlReading read(String text) {
        if (text.length() > LARGEST_BYTES || text.getBytes(StandardCharsets.UTF_8).length > LARGEST_BYTES) {
            return malformed(0, 0, "the file must not exceed %d MiB".formatted(LARGEST_BYTES >> 20));
        }
        try {
            return new NodeConverter(new ParserImpl(new TextCursor(text), new LoaderOptions())).read();
        } catch (MarkedYAMLException e) {
            // Never e.getMessage(): it quotes the text around the problem, which may contain a password.
            var mark = e.getProblemMark();
            var problem = e.getProblem() == null ? "not YAML" : shortened(e.getProblem());
            if (mark == null) {
                return malformed(0, 0, "not valid YAML: " + problem);
            }
            // The parser may notice such a character only on the next line.
            return UnicodeSpace.in(text, mark.getLine() + 1)
                    .or(() -> UnicodeSpace.in(text, mark.getLine()))
                    .map(flaw -> new Malformed(List.of(flaw)))
                    .orElseGet(() -> malformed(mark.getLine() + 1, mark.getColumn() + 1, "not valid YAML: " + problem));
        } catch (YAMLException e) {
            return malformed(
                    0,
                    0,
                    "not valid YAML: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /**
     * Decodes a file as YAML specifies: UTF-8, or UTF-16 with a byte order mark. The mark is removed.
     *
     * @throws IOException a {@link java.nio.charset.CharacterCodingException} if the bytes are not such text
     */
    public static String decode(byte[] file) throws IOException {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(file))) {
            return reader.readAllAsString();
        }
    }

    static String shortened(String text) {
        return text.length() <= LONGEST_QUOTE ? text : text.substring(0, LONGEST_QUOTE) + "...";
    }

    private static Malformed malformed(int line, int column, String problem) {
        return new Malformed(List.of(new Flaw("", line, column, "", problem)));
    }
}
