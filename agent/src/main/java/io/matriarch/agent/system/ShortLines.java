package io.matriarch.agent.system;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;

/** Drops the end of each line that is too long, so that {@link BufferedReader#readLine} needs bounded memory. */
public final class ShortLines extends Reader {

    private final Reader source;
    private final int limit;
    private long column;

    private ShortLines(Reader source, int limit) {
        this.source = source;
        this.limit = limit;
    }

    /** Bytes that are not UTF-8 are replaced. */
    public static BufferedReader of(InputStream in, int limitCharacters) {
        return new BufferedReader(new ShortLines(new InputStreamReader(in, StandardCharsets.UTF_8), limitCharacters));
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        var kept = 0;
        while (kept == 0 && length > 0) {
            var count = source.read(buffer, offset, length);
            if (count < 0) {
                return count;
            }
            for (var i = offset; i < offset + count; i++) {
                column = buffer[i] == '\n' || buffer[i] == '\r' ? 0 : column + 1;
                if (column <= limit) {
                    buffer[offset + kept++] = buffer[i];
                }
            }
        }
        return kept;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
