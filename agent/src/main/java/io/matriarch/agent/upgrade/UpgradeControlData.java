package io.matriarch.agent.upgrade;

import java.io.IOException;
import java.util.List;

/** The output of pg_controldata under {@code LC_ALL=C}, for the fields that only a major upgrade needs. */
public record UpgradeControlData(String output) {

    private static final String BLOCK_SIZE = "Database block size";

    /** With the checkpoint's location, they say that two members have replayed the same WAL. */
    public static final List<String> HISTORY = List.of("Database system identifier", "Latest checkpoint's TimeLineID");

    /** How relation files are read. A linked standby gets the primary's pg_control, so its own values would be lost. */
    public static final List<String> FORMAT = List.of(
            "Data page checksum version",
            "Catalog version number",
            "Maximum data alignment",
            BLOCK_SIZE,
            "Blocks per segment of large relation",
            "Maximum length of identifiers",
            "Maximum columns in an index",
            "Maximum size of a TOAST chunk",
            "Size of a large-object chunk",
            "Float8 argument passing");

    int blockBytes() throws IOException {
        return Integer.parseInt(field(BLOCK_SIZE));
    }

    String nextTransaction() throws IOException {
        return field("Latest checkpoint's NextXID");
    }

    String field(String label) throws IOException {
        return output.lines()
                .filter(line -> line.startsWith(label + ":"))
                .map(line -> line.substring(label.length() + 1).strip())
                .findFirst()
                .orElseThrow(() -> new IOException("pg_controldata printed no '%s'".formatted(label)));
    }
}
