package io.matriarch.agent.postgres;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks what Matriarch relies on in a server and on its disks (docs/agent.md), in a thread of its own. */
final class DependencyWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DependencyWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int ROUNDS_PER_LAYOUT_CHECK = 2;
    private static final int ROUNDS_PER_STANDBY_CHECK = 4;

    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * @param repairs whether the catalog can be repaired here; a standby only warns, and checks less often
     * @param report hears the problems of a subject after each check
     */
    void start(
            BooleanSupplier repairs,
            Supplier<List<String>> catalog,
            Supplier<List<String>> layout,
            BiConsumer<String, Optional<String>> report) {
        // Not a virtual thread: a stalled disk would block its carrier.
        Thread.ofPlatform().daemon().name("dependencies").start(() -> {
            try {
                for (var round = 0L; !closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS); round++) {
                    if (round % ROUNDS_PER_STANDBY_CHECK == 0 || repairs.getAsBoolean()) {
                        check("access to PostgreSQL", catalog, report);
                    }
                    if (round % ROUNDS_PER_LAYOUT_CHECK == 0) {
                        check("the storage layout", layout, report);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static void check(
            String subject, Supplier<List<String>> problems, BiConsumer<String, Optional<String>> report) {
        try {
            report.accept(subject, problems.get().stream().reduce((one, other) -> one + "; " + other));
        } catch (RuntimeException e) {
            LOG.debug("cannot check {}", subject, e);
            report.accept(subject, Optional.of("cannot check %s: %s".formatted(subject, e)));
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
