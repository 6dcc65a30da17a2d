package io.matriarch.app.cli.operation;

import io.matriarch.orchestrator.request.DueTimes;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --at}. The text goes to the server as it is, so that a delay counts by the server's clock. */
public final class StartTime {

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = Check.class,
            description =
                    "Schedule it for a time such as 2027-01-31T02:00+01:00, or after a delay such as +90min. See `matriarch schedule`.")
    private @Nullable String text;

    public Optional<String> text() {
        return Optional.ofNullable(text);
    }

    static final class Check implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (DueTimes.parse(text, Instant.EPOCH).isEmpty()) {
                throw new TypeConversionException("'%s': %s".formatted(text, DueTimes.RULE));
            }
            return text;
        }
    }
}
