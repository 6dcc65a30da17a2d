package io.matriarch.etcd.runtime;

import java.security.SecureRandom;

/** The random source for passwords. */
public final class SecureRandoms {

    private SecureRandoms() {}

    /** A source seeded by the operating system. */
    public static SecureRandom system() {
        return new SecureRandom();
    }
}
