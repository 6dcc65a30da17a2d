package io.matriarch.agent.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * A small file that can be replaced also on a full disk. The next text overwrites a spare file whose space is already
 * allocated. The two files then swap names, so the old one is the next spare. The text is padded with blanks.
 */
final class SwappedFile {

    /** The space for a text grows in steps of so many bytes. */
    private static final int RESERVED_BYTES = 16 << 10;

    private final Path file;
    private final Path spare;
    private final Path former;
    private final FileAttribute<?> permissions;

    SwappedFile(Path file, FileAttribute<?> permissions) {
        this.file = file;
        this.spare = file.resolveSibling("." + file.getFileName() + ".spare");
        this.former = file.resolveSibling("." + file.getFileName() + ".former");
        this.permissions = permissions;
    }

    /** The new text is synced before it replaces the old one. The caller has to sync the directory. */
    void replace(String text) throws IOException {
        findSpare();
        write(spare, text);
        if (Files.exists(file)) {
            Files.createLink(former, file);
        } else {
            write(former, "");
        }
        Files.move(spare, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Files.move(former, spare, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** An agent that died between the last steps has left the former file, and perhaps no spare. */
    private void findSpare() throws IOException {
        if (!Files.exists(former)) {
            return;
        }
        if (Files.exists(spare) || (Files.exists(file) && Files.isSameFile(former, file))) {
            Files.delete(former);
        } else {
            Files.move(former, spare, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private void write(Path where, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        var filled = Arrays.copyOf(bytes, Math.ceilDiv(bytes.length + 1, RESERVED_BYTES) * RESERVED_BYTES);
        Arrays.fill(filled, bytes.length, filled.length - 1, (byte) ' ');
        filled[filled.length - 1] = '\n';
        var how = new TreeSet<>(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        try (var channel = FileChannel.open(where, how, permissions)) {
            var rest = ByteBuffer.wrap(filled);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.truncate(filled.length);
            channel.force(false);
        }
    }
}
