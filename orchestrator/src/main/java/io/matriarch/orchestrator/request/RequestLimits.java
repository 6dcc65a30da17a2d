package io.matriarch.orchestrator.request;

/** The limits of fields in requests: the handlers enforce them, and the records state them for the API's document. */
public final class RequestLimits {

    private static final long DAY_SECONDS = 86_400;

    /** The oldest version that Matriarch runs is 14. */
    public static final int LOWEST_TARGET_VERSION = 15;

    public static final int HIGHEST_TARGET_VERSION = 99;

    public static final long LONGEST_BRANCH_SECONDS = 30 * DAY_SECONDS;
    public static final int LOWEST_BRANCH_PORT = 1024;
    public static final int HIGHEST_PORT = 65_535;

    public static final long DEFAULT_TOKEN_SECONDS = 90 * DAY_SECONDS;
    public static final long LONGEST_TOKEN_SECONDS = 3_650 * DAY_SECONDS;

    private RequestLimits() {}
}
