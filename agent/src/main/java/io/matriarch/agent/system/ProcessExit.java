package io.matriarch.agent.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the exit of a process that need not be a child. From Linux 5.3 on the kernel tells of it; otherwise {@code /proc} is polled. */
public final class ProcessExit {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessExit.class);

    /** The same on every architecture. */
    private static final long PIDFD_OPEN = 434;

    private static final short POLLIN = 1;
    private static final int POLL_MILLIS = 10_000;
    private static final Duration AFTER_FAILURE = Duration.ofMillis(20);

    private ProcessExit() {}

    /** Runs {@code then} on a thread of its own once the process has exited. */
    public static void watch(Processes.Stat process, Waiting waiting, Duration pollInterval, Runnable then) {
        // A native call would block the carrier of a virtual thread.
        Thread.ofPlatform().name("process-exit").daemon().start(() -> {
            awaitByKernel(process);
            while (Processes.isAlive(process)) {
                waiting.until(
                        waiting.deadline(Duration.ofMillis(POLL_MILLIS)),
                        pollInterval,
                        () -> !Processes.isAlive(process));
            }
            then.run();
        });
    }

    /** Returns at once if the kernel cannot tell of the exit. */
    private static void awaitByKernel(Processes.Stat process) {
        try (var arena = Arena.ofConfined()) {
            var descriptor = (int) (long) Libc.SYSCALL.invokeExact(PIDFD_OPEN, process.pid(), 0L);
            if (descriptor < 0) {
                return;
            }
            try {
                // struct pollfd { int fd; short events; short revents; }
                var request = arena.allocate(JAVA_INT, 2);
                request.set(JAVA_INT, 0, descriptor);
                request.set(JAVA_SHORT, Integer.BYTES, POLLIN);
                // The process id may have been reused before the descriptor was opened.
                for (var ready = 0; ready <= 0 && Processes.isAlive(process); ) {
                    ready = (int) Libc.POLL.invokeExact(request.address(), 1L, POLL_MILLIS);
                    if (ready < 0) {
                        // A signal, or a sandbox that forbids the call.
                        LockSupport.parkNanos(AFTER_FAILURE.toNanos());
                    }
                }
            } finally {
                var _ = (int) Libc.CLOSE.invokeExact(descriptor);
            }
        } catch (Throwable unavailable) {
            LOG.debug("cannot wait for process {} with a pidfd", process.pid(), unavailable);
        }
    }

    private static final class Libc {
        static final MethodHandle SYSCALL = link(
                "syscall",
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.firstVariadicArg(1));
        static final MethodHandle POLL = link("poll", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
        static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

        @SuppressWarnings("restricted") // the agent is started with native access
        private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
            var linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().find(name).orElseThrow(), signature, options);
        }
    }
}
