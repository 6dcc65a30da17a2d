package io.matriarch.orchestrator.server;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.journal.JournalDatabase;
import java.time.Duration;

/** Keeps checking whether the journal can be written, for {@code /readyz}. */
final class JournalWatch implements AutoCloseable {

    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(2);

    private volatile boolean writable = true;
    private volatile boolean closed;

    private JournalWatch() {}

    static JournalWatch begin(JournalDatabase journal, Pause pause) {
        var watch = new JournalWatch();
        Thread.ofVirtual().name("journal-watch").start(() -> watch.run(journal, pause));
        return watch;
    }

    private void run(JournalDatabase journal, Pause pause) {
        try {
            for (pause.pause(BETWEEN_CHECKS); !closed; pause.pause(BETWEEN_CHECKS)) {
                writable = journal.checkWritable();
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isWritable() {
        return writable;
    }

    /** The thread is not interrupted, which would close an H2 file that it writes. */
    @Override
    public void close() {
        closed = true;
    }
}
