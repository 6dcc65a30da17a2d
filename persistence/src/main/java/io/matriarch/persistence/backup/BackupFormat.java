package io.matriarch.persistence.backup;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The backup file: the line {@code MATRIARCH JOURNAL 1}, a gzip stream, and the SHA-256 of both.
 *
 * <pre>
 * stream = schemaVersion:int32 { 'T' name:text count:int32 column:text... { 'R' value... } } 'E'
 * value  = 'n' | 'b' byte | 'i' int64 | 't' text | 'x' bytes
 * text   = bytes in UTF-8;  bytes = length:int32 byte...
 * </pre>
 */
final class BackupFormat {

    private static final int VERSION = 1;
    private static final String MAGIC = "MATRIARCH JOURNAL ";
    private static final byte[] HEADER = (MAGIC + VERSION + "\n").getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 32;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MOST_COLUMNS = 1_600;

    private BackupFormat() {}

    /** The content is not a valid backup; the message is the rule that it breaks. */
    static final class Invalid extends IOException {
        private static final long serialVersionUID = 1;

        Invalid(String rule) {
            super(rule);
        }
    }

    /** The checksum is written last, so output that was cut short never passes for a backup. Leaves {@code out} open. */
    static Rows.Sink writer(OutputStream out) throws IOException {
        var hashed = new DigestOutputStream(out, sha256());
        hashed.write(HEADER);
        var zipped = new GZIPOutputStream(hashed, BUFFER_BYTES);
        var data = new DataOutputStream(new BufferedOutputStream(zipped, BUFFER_BYTES));
        return new Rows.Sink() {
            @Override
            public void begin(int schemaVersion) throws IOException {
                data.writeInt(schemaVersion);
            }

            @Override
            public void table(String name, List<String> columns) throws IOException {
                data.writeByte('T');
                writeText(data, name);
                data.writeInt(columns.size());
                for (var column : columns) {
                    writeText(data, column);
                }
            }

            @Override
            public void row(List<@Nullable Object> values) throws IOException {
                data.writeByte('R');
                for (var value : values) {
                    writeValue(data, value);
                }
            }

            @Override
            public void end() throws IOException {
                data.writeByte('E');
                data.flush();
                zipped.finish();
                out.write(hashed.getMessageDigest().digest());
                out.flush();
            }
        };
    }

    static void writeValue(DataOutputStream data, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> data.writeByte('n');
            case Boolean flag -> {
                data.writeByte('b');
                data.writeBoolean(flag);
            }
            case Long number -> {
                data.writeByte('i');
                data.writeLong(number);
            }
            case String text -> {
                data.writeByte('t');
                writeText(data, text);
            }
            case byte[] bytes -> {
                data.writeByte('x');
                writeBytes(data, bytes);
            }
            default -> throw new IllegalArgumentException("not a value of a row: " + value.getClass());
        }
    }

    private static void writeText(DataOutputStream data, String text) throws IOException {
        writeBytes(data, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void writeBytes(DataOutputStream data, byte[] bytes) throws IOException {
        data.writeInt(bytes.length);
        data.write(bytes);
    }

    /** Checks the header and the checksum. */
    static void check(Path file) throws IOException {
        var left = Files.size(file) - HEADER.length - CHECKSUM_BYTES;
        try (var in = new DigestInputStream(Files.newInputStream(file), sha256())) {
            readHeader(in);
            var buffer = new byte[BUFFER_BYTES];
            for (var read = 0; left > 0 && read >= 0; left -= read) {
                read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            }
            var computed = in.getMessageDigest().digest();
            if (!Arrays.equals(computed, in.readNBytes(CHECKSUM_BYTES))) {
                throw new Invalid("the SHA-256 checksum does not match; the file is damaged or truncated");
            }
        }
    }

    private static void readHeader(InputStream in) throws IOException {
        var header = in.readNBytes(HEADER.length);
        if (Arrays.equals(header, HEADER)) {
            return;
        }
        var text = new String(header, StandardCharsets.US_ASCII);
        throw new Invalid(
                text.matches(MAGIC + "[0-9][0-9\n]")
                        ? "format version %s is not supported; this version of Matriarch reads version %d"
                                .formatted(text.substring(MAGIC.length()).strip(), VERSION)
                        : "not a journal backup; expected a file written by matriarch journal backup");
    }

    /** The rows of a file that has passed {@link #check}. */
    static Rows rows(Path file) {
        return sink -> {
            try (var in = Files.newInputStream(file)) {
                readHeader(in);
                try (var data = new DataInputStream(
                        new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES))) {
                    read(data, sink);
                }
            } catch (EOFException | ZipException cutShort) {
                throw new Invalid("the content is damaged or truncated");
            }
        };
    }

    private static void read(DataInputStream data, Rows.Sink sink) throws IOException, SQLException {
        sink.begin(data.readInt());
        var columns = List.<String>of();
        for (var kind = data.readByte(); kind != 'E'; kind = data.readByte()) {
            if (kind == 'T') {
                var name = readText(data);
                columns = readColumns(data);
                sink.table(name, columns);
            } else if (kind == 'R' && !columns.isEmpty()) {
                var values = new ArrayList<@Nullable Object>(columns.size());
                while (values.size() < columns.size()) {
                    values.add(readValue(data));
                }
                sink.row(values);
            } else {
                throw new Invalid("unexpected record type " + kind);
            }
        }
        // Reading to the end makes gzip check its CRC.
        if (data.read() >= 0) {
            throw new Invalid("there is content after the end marker");
        }
        sink.end();
    }

    private static List<String> readColumns(DataInputStream data) throws IOException {
        var count = data.readInt();
        if (count < 1 || count > MOST_COLUMNS) {
            throw new Invalid("a table has %d columns; expected 1 to %d".formatted(count, MOST_COLUMNS));
        }
        var columns = new ArrayList<String>();
        while (columns.size() < count) {
            columns.add(readText(data));
        }
        return columns;
    }

    private static @Nullable Object readValue(DataInputStream data) throws IOException {
        var type = data.readByte();
        return switch (type) {
            case 'n' -> null;
            case 'b' -> data.readBoolean();
            case 'i' -> data.readLong();
            case 't' -> readText(data);
            case 'x' -> readBytes(data);
            default -> throw new Invalid("unexpected value type " + type);
        };
    }

    private static String readText(DataInputStream data) throws IOException {
        return new String(readBytes(data), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(DataInputStream data) throws IOException {
        var length = data.readInt();
        var bytes = data.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new EOFException();
        }
        return bytes;
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime has SHA-256", missing);
        }
    }
}
