package io.matriarch.cli.internal.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.http.wire.WireJson;
import picocli.CommandLine.Option;

/** {@code --output text|json}, for a command with one result. */
public final class OutputOption {

    /** Spelt as on the command line. */
    public enum Format {
        text,
        json
    }

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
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
}
