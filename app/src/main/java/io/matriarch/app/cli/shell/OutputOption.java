package io.matriarch.app.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.wire.WireJson;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --output text|json}, for a command with one result. */
public final class OutputOption {

    /** Lower case, as on the command line. */
    public enum Format {
        text,
        json
    }

    @Option(
            names = "--output",
            paramLabel = "text|json",
            converter = Formats.class,
            description = "Output format (default: ${DEFAULT-VALUE}).")
    private Format format = Format.text;

    public void show(Shell shell, Object json, Runnable text) {
        switch (format) {
            case text -> text.run();
            case json ->
                shell.say(WireJson.lenient().<JsonNode>valueToTree(json).toPrettyString());
        }
    }

    public boolean isJson() {
        return format == Format.json;
    }

    /** {@code table} is an older name of {@code text}. */
    static final class Formats implements ITypeConverter<Format> {
        @Override
        public Format convert(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "text", "table" -> Format.text;
                case "json" -> Format.json;
                default -> throw new TypeConversionException("expected text or json, but was '%s'".formatted(name));
            };
        }
    }
}
