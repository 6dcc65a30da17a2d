package io.matriarch.app.cli.shell;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The keyboard, if a person typed the command. */
public interface Terminal {

    Terminal NONE = () -> Optional.empty();

    /** Present only if the command was typed: it reads one line, and gives the empty string at the end of the input. */
    Optional<Supplier<String>> keyboard();

    static Terminal system() {
        return () ->
                TypedProcess.isTyped(Path.of("/proc"), ProcessHandle.current().pid())
                        ? Optional.of(Terminal::readLine)
                        : Optional.empty();
    }

    /** Byte by byte, so that what is typed after it stays for the shell. */
    private static String readLine() {
        var line = new ByteArrayOutputStream();
        try {
            var in = new FileInputStream(FileDescriptor.in);
            for (var next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    return "";
                }
                line.write(next);
            }
            return line.toString(StandardCharsets.UTF_8);
        } catch (IOException hungUp) {
            return "";
        }
    }
}
