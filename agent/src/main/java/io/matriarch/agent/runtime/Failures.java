package io.matriarch.agent.runtime;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What follows from an internal error. One in a side feature becomes a warning for the life of the agent. One in essential work ends the
 * agent, so that it renews no lease without that work. While it is open, this also covers every thread that dies of an exception.
 */
public final class Failures implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    /** Those of {@code FenceWatch}, {@code WatchdogLink} and {@code SiteProbe}. */
    private static final List<String> ESSENTIAL_THREADS = List.of("fence", "deadman", "site probe");

    private final Thread.@Nullable UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();
    private final BiConsumer<String, Optional<String>> warnings;

    /** @param warnings takes a key and the text for {@code matriarch list} */
    public Failures(BiConsumer<String, Optional<String>> warnings) {
        this.warnings = warnings;
        Thread.setDefaultUncaughtExceptionHandler(this::died);
    }

    /** Runs one step of a side feature; false if it threw. Later steps still run, or a pooler could stay paused for good. */
    public boolean isolate(String feature, Runnable step) {
        try {
            step.run();
            return true;
        } catch (RuntimeException | Error bug) {
            warn(feature, bug);
            return false;
        }
    }

    public void warn(String feature, Throwable bug) {
        if (failed.add(feature)) {
            LOG.error("internal error in {}", feature, bug);
            // The exception's message stays on the host: it may quote a secret.
            warnings.accept(
                    "internal error in " + feature,
                    Optional.of("internal error in %s (%s); see agent.log, then restart the agent"
                            .formatted(feature, bug.getClass().getSimpleName())));
        }
    }

    /** The same work, whose failure is fatal. */
    public Runnable essential(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error bug) {
                fatal.compareAndSet(null, bug);
            }
        };
    }

    /** The first failure of essential work. */
    public Optional<Throwable> fatal() {
        return Optional.ofNullable(fatal.get());
    }

    private void died(Thread thread, Throwable bug) {
        if (ESSENTIAL_THREADS.contains(thread.getName())) {
            fatal.compareAndSet(null, bug);
        } else {
            warn("the thread \"%s\"".formatted(thread.getName().replaceAll("-\\d+", "")), bug);
        }
    }

    @Override
    public void close() {
        Thread.setDefaultUncaughtExceptionHandler(before);
    }
}
