package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.protocol.access.Attribution;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Commands that change something. The journal records their caller, and the reason if one is given. */
public abstract class ChangeCommand extends ClientCommand {

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            converter = Reasons.class,
            description = "Why, e.g. a ticket number. It is recorded in the journal with the caller.")
    private @Nullable String reason;

    public ChangeCommand(Shell shell) {
        super(shell);
    }

    @Override
    final ServerClient client() {
        return reason == null ? super.client() : super.client().withReason(reason);
    }

    static final class Reasons implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return Attribution.checkedReason(text);
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        }
    }
}
