package io.matriarch.protocol.postgres;

/**
 * PostgreSQL 19 needs twice the {@code max_locks_per_transaction} to hold as many locks as earlier versions, whose lock table could grow into
 * spare shared memory.
 *
 * @see <a href="https://www.postgresql.org/docs/19/release-19.html#RELEASE-19-MIGRATION">Migration to Version 19</a>
 */
public final class LockTable {

    public static final String PARAMETER = "max_locks_per_transaction";

    /** PostgreSQL's default up to version 18. */
    public static final int USUAL = 64;

    private static final int FIRST_OF_FIXED_SIZE = 19;

    private LockTable() {}

    /** What a value for PostgreSQL 18 has to be multiplied by for that version. */
    public static int factor(int major) {
        return major >= FIRST_OF_FIXED_SIZE ? 2 : 1;
    }
}
