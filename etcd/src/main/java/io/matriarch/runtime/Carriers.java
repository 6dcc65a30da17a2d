package io.matriarch.runtime;

/**
 * The threads that carry virtual ones. The JDK has as many as there are processors, and one is lost for as long as a virtual thread waits
 * while a class is being initialized. On a host with two processors two such waits let all other virtual threads stand still, also the
 * one that both wait for, and then every thread that wants its lock: a server that has just started says and does nothing any more.
 */
public final class Carriers {

    private static final String NUMBER = "jdk.virtualThreadScheduler.parallelism";

    /** Far more than wait for classes at once; one that is not needed is not started. */
    private static final int ENOUGH = 64;

    private Carriers() {}

    /** Sees to it that there are enough, unless somebody has said how many. Before the first virtual thread; later it has no effect. */
    public static void provide() {
        // Platform threads poll the sockets. A virtual one has to be woken before it wakes the one that waits.
        System.getProperties().putIfAbsent("jdk.pollerMode", "1");
        if (System.getProperty(NUMBER) == null) {
            System.setProperty(
                    NUMBER,
                    Integer.toString(Math.max(ENOUGH, Runtime.getRuntime().availableProcessors())));
        }
    }
}
