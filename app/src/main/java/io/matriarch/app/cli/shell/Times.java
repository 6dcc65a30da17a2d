package io.matriarch.app.cli.shell;

import io.matriarch.orchestrator.explain.TimeArguments;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks a time option. The text goes to the server as it is, so that an age counts by the clock of the journal. */
public final class Times implements ITypeConverter<String> {

    @Override
    public String convert(String text) {
        if (TimeArguments.parse(text, Instant.EPOCH).isEmpty()) {
            throw new TypeConversionException("'%s': %s".formatted(text, TimeArguments.RULE));
        }
        return text;
    }
}
