package io.matriarch.etcd.runtime;

/**
 * The carrier threads of virtual threads. The JDK has one for each processor, and a virtual thread that waits for the
 * initialization of a class blocks its carrier. With two processors, two such waits stop all virtual threads, including
 * the one that initializes the class, so a starting server deadlocks.
 */
public final class CarrierThreads {

    private static final String NUMBER = "jdk.virtualThreadScheduler.parallelism";

    /** Far more than can wait for classes at once. Carriers are started only when needed. */
    private static final int ENOUGH = 64;

    private CarrierThreads() {}

    /** Raises the number of carriers, unless it is configured. Has no effect after the first virtual thread. */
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
