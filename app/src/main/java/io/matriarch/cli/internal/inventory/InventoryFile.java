package io.matriarch.cli.internal.inventory;

import io.matriarch.cli.internal.shell.CliFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The text of an inventory file. */
final class InventoryFile {

    /** What the server takes. */
    private static final long LARGEST_BYTES = 8L << 20;

    private InventoryFile() {}

    /**
     * Reads it whole.
     *
     * @throws CliFailure that names the file, when it cannot be read or is no text in UTF-8, nor in UTF-16 that says so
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
            var bytes = Files.readAllBytes(file);
            return encodingOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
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

    /** Editors on Windows write UTF-16, and begin it with U+FEFF; in UTF-8 no byte is like one of these two. */
    private static Charset encodingOf(byte[] text) {
        var first = text.length < 2 ? 0 : ((text[0] & 0xff) << 8) | (text[1] & 0xff);
        return first == 0xfeff || first == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
