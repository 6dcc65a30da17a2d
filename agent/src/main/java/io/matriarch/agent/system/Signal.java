package io.matriarch.agent.system;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signals that PostgreSQL's processes are sent, with the numbers of Linux on x86 and ARM. Java can send only two of
 * them, and starting {@code kill} takes longer than a reload.
 */
public enum Signal {
    /** Read the configuration again. */
    HUP(1),
    /** Fast shutdown. */
    INT(2),
    /** Immediate shutdown. */
    QUIT(3),
    /** Look for the promote file. */
    USR1(10),
    /** Abort the current work and exit. */
    TERM(15),
    /** Go on after {@link #STOP}. */
    CONT(18),
    /** Suspend the process; it cannot ignore this. */
    STOP(19);

    private static final Logger LOG = LoggerFactory.getLogger(Signal.class);

    private final int number;

    Signal(int number) {
        this.number = number;
    }

    /** The first signal of a JVM takes a tenth of a second, unless this was called before. */
    public static void prepare() {
        call((int) ProcessHandle.current().pid(), 0);
    }

    /** Does nothing when there is no such process. */
    public void send(long process) {
        if (call((int) process, number) != 0) {
            LOG.debug("process {} could not be sent signal {}", process, this);
        }
    }

    private static int call(int process, int number) {
        try {
            return (int) Kill.CALL.invokeExact(process, number);
        } catch (Throwable impossible) {
            throw new IllegalStateException("cannot call kill(2)", impossible);
        }
    }

    /** {@code int kill(pid_t pid, int sig)}. */
    private static final class Kill {
        private static final MethodHandle CALL = link();

        @SuppressWarnings("restricted") // the agent is started with native access
        private static MethodHandle link() {
            var linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().find("kill").orElseThrow(),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        }
    }
}
