package io.matriarch.app.cli.shell;

/** The values of {@code --output}: lower case, as on the command line. */
public enum OutputFormat {
    text,
    json
}
