package io.matriarch.persistence.audit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Checks the {@link AuditChain} of what is written to it, one line in memory at a time. */
public final class AuditCheck extends OutputStream {

    /** No event is larger than the inventory that it comes from. */
    private static final int LONGEST_LINE_BYTES = 32 << 20;

    /** The chain is broken; the message names the line and the rule. */
    public static final class Broken extends IOException {
        private static final long serialVersionUID = 1;

        private Broken(long line, String rule) {
            super("line %d: %s".formatted(line, rule));
        }
    }

    /** Called after each valid record. */
    @FunctionalInterface
    public interface Listener {

        /** @param line without its line feed */
        void accept(AuditChain soFar, byte[] line) throws IOException;
    }

    private final AuditChain chain = new AuditChain();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Listener onRecord;

    public AuditCheck(Listener onRecord) {
        this.onRecord = onRecord;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        var start = offset;
        for (var i = offset; i < offset + length; i++) {
            if (bytes[i] == '\n') {
                line.write(bytes, start, i - start);
                endLine();
                start = i + 1;
            }
        }
        line.write(bytes, start, offset + length - start);
        if (line.size() > LONGEST_LINE_BYTES) {
            throw new Broken(chain.records() + 1, "longer than %d MiB".formatted(LONGEST_LINE_BYTES >> 20));
        }
    }

    /** Checks a last line without a line feed, and returns the whole chain. */
    public AuditChain finish() throws IOException {
        if (line.size() > 0) {
            endLine();
        }
        return chain;
    }

    private void endLine() throws IOException {
        var bytes = line.toByteArray();
        var broken = chain.follow(bytes);
        if (broken.isPresent()) {
            throw new Broken(chain.records() + 1, broken.get());
        }
        line.reset();
        onRecord.accept(chain, bytes);
    }
}
