package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.orchestrator.yaml.YamlReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The text of an inventory file. */
final class InventoryFile {

    /** The largest inventory that the server accepts. */
    private static final long LARGEST_BYTES = 8L << 20;

    private InventoryFile() {}

    /**
     * @throws CliFailure naming the file, if it cannot be read or is neither UTF-8 nor UTF-16 with a byte order mark
     */
    static String read(Path file) {
        try {
            if (Files.isDirectory(file)) {
                throw CliFailure.failed("%s is a directory; specify an inventory file".formatted(file));
            }
            if (Files.size(file) > LARGEST_BYTES) {
                throw CliFailure.failed(
                        "%s is too large: %d bytes, the limit is %d".formatted(file, Files.size(file), LARGEST_BYTES));
            }
            return YamlReader.decode(Files.readAllBytes(file));
        } catch (NoSuchFileException missing) {
            throw CliFailure.failed("file not found: %s".formatted(file));
        } catch (AccessDeniedException denied) {
            throw CliFailure.failed("cannot read %s: permission denied".formatted(file));
        } catch (CharacterCodingException binary) {
            throw CliFailure.failed("%s is not valid UTF-8 text".formatted(file));
        } catch (IOException unreadable) {
            throw CliFailure.failed("cannot read %s: %s".formatted(file, unreadable.getMessage()));
        }
    }
}
