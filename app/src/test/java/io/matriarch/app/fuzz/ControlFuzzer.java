package io.matriarch.app.fuzz;

import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.wal.WalFiles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** pg_control and the output of pg_controldata are refused, or give values with which WAL files can be found. */
public final class ControlFuzzer {

    private static final int CHECKSUM = 288;

    private ControlFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        ControlBytes.parse(input).ifPresent(ControlFuzzer::use);
        ControlBytes.parse(withChecksum(input)).ifPresent(ControlFuzzer::use);
        ControlFile printed;
        try {
            printed = ControlFile.parse(new String(input, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException refused) {
            return;
        }
        use(printed);
    }

    /** Random changes would otherwise all fail the checksum. */
    private static byte[] withChecksum(byte[] input) {
        var bytes = input.clone();
        if (bytes.length >= CHECKSUM + Integer.BYTES) {
            var sum = new CRC32C();
            sum.update(bytes, 0, CHECKSUM);
            ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).putInt(CHECKSUM, (int) sum.getValue());
        }
        return bytes;
    }

    private static void use(ControlFile control) {
        var segment = Long.divideUnsigned(control.redo().value(), control.segmentBytes());
        var name = WalFiles.fileName(control.timeline(), segment, control.segmentBytes());
        if (WalFiles.segmentOf(name, control.segmentBytes())
                .filter(found -> found == segment)
                .isEmpty()) {
            throw new AssertionError("%s is not the name of segment %d".formatted(name, segment));
        }
    }
}
