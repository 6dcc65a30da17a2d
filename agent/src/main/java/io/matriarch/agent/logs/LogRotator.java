package io.matriarch.agent.logs;

import io.matriarch.agent.disk.LogCollector;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates an instance's logs by size, so that none fills the disk. The programs keep their files open, so a log is
 * copied and truncated.
 */
public final class LogRotator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogRotator.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final long LARGEST_BYTES = 64L << 20;

    private final Path instance;
    private final Pause pause;
    private final Optional<LogCollector> collector;
    private final Thread thread = Thread.ofVirtual().name("log keeper").unstarted(this::run);

    private LogRotator(Path instance, Optional<LogCollector> collector, Pause pause) {
        this.collector = collector;
        this.instance = instance;
        this.pause = pause;
    }

    /** Begins to check the logs in the directory {@code instance}, and the collector's files, at intervals. */
    public static LogRotator start(Path instance, Optional<LogCollector> collector, Pause pause) {
        var keeper = new LogRotator(instance, collector, pause);
        keeper.thread.start();
        return keeper;
    }

    private void run() {
        try {
            while (true) {
                collector.ifPresent(own -> check(own, LARGEST_BYTES));
                check(instance, LARGEST_BYTES);
                pause.pause(CHECK_INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    static void check(LogCollector collector, long largestBytes) {
        try {
            for (var file : collector.files()) {
                if (file.toFile().length() > largestBytes) {
                    collector.reopen();
                    rotate(file);
                }
            }
        } catch (IOException | RuntimeException failure) {
            LOG.warn("cannot rotate PostgreSQL's log: {}", failure.toString());
        }
    }

    static void check(Path instance, long largestBytes) {
        try {
            for (var log : LogFile.below(instance)) {
                var file = instance.resolve(log.name());
                if (Files.size(file) > largestBytes) {
                    rotate(file);
                }
            }
        } catch (IOException | DirectoryIteratorException failure) {
            LOG.warn("cannot rotate a log file: {}", failure.toString());
        }
    }

    /** What is written between the end of the copy and the truncation is lost: at most a line or two. */
    private static void rotate(Path log) throws IOException {
        var copy = log.resolveSibling(log.getFileName() + ".new");
        Files.deleteIfExists(copy);
        Files.createFile(copy, PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(log)));
        try (var from = FileChannel.open(log, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var to = FileChannel.open(copy, StandardOpenOption.WRITE)) {
            var copied = copy(from, 0, to);
            Files.move(copy, LogTail.rotated(log), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            copy(from, copied, to);
            from.truncate(0);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private static long copy(FileChannel from, long done, FileChannel to) throws IOException {
        var copied = done;
        for (var size = from.size(); copied < size; size = from.size()) {
            copied += from.transferTo(copied, size - copied, to);
        }
        return copied;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
