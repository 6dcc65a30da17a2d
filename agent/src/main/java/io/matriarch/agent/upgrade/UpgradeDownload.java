package io.matriarch.agent.upgrade;

import io.matriarch.agent.postgres.UpgradeSteps;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The primary's archive as a stream. A chunk is requested only when it is read. */
final class UpgradeDownload extends InputStream {

    private final UpgradeSteps.Source source;
    private final long totalBytes;
    private ByteArrayInputStream chunk = new ByteArrayInputStream(new byte[0]);
    private long fetchedBytes;

    UpgradeDownload(UpgradeSteps.Source source, long totalBytes) {
        this.source = source;
        this.totalBytes = totalBytes;
    }

    @Override
    public int read() throws IOException {
        return chunk().read();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        return length == 0 ? 0 : chunk().read(buffer, offset, length);
    }

    private InputStream chunk() throws IOException {
        if (chunk.available() == 0 && fetchedBytes < totalBytes) {
            var bytes = source.from(fetchedBytes);
            if (bytes.length == 0) {
                throw new IOException("the instance that ran pg_upgrade no longer has the new files");
            }
            fetchedBytes += bytes.length;
            chunk = new ByteArrayInputStream(bytes);
        }
        return chunk;
    }
}
