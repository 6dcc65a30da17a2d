package io.matriarch.etcd.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

final class CarrierThreadsTest {

    @Test
    void whoWaitsWhileAClassIsInitializedHoldsUpNobodyElse() throws IOException {
        var child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-UseBASE64Intrinsics",
                        "-XX:ActiveProcessorCount=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OneProcessor.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualToIgnoringNewLines("goes on");
    }

    /** A program in which a virtual thread initializes a class, and needs a lock for it that another virtual thread holds. */
    static final class OneProcessor {

        private static final ReentrantLock LOCK = new ReentrantLock();
        private static final CountDownLatch INITIALIZING = new CountDownLatch(1);
        private static final Duration PATIENCE = Duration.ofSeconds(10);

        private OneProcessor() {}

        public static void main(String[] args) throws InterruptedException {
            CarrierThreads.provide();
            var locked = new CountDownLatch(1);
            Thread.ofVirtual().start(() -> {
                LOCK.lock();
                try {
                    locked.countDown();
                    INITIALIZING.await();
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                } finally {
                    LOCK.unlock();
                }
            });
            locked.await();
            var initializing = Thread.ofVirtual().start(() -> System.out.println(Wanted.WORD));
            if (!initializing.join(PATIENCE)) {
                System.out.println("stands still");
            }
            Runtime.getRuntime().halt(0);
        }

        private static final class Wanted {
            private static final String WORD = word();

            private static String word() {
                INITIALIZING.countDown();
                LOCK.lock();
                try {
                    return "goes on";
                } finally {
                    LOCK.unlock();
                }
            }
        }
    }
}
