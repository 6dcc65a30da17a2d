package io.matriarch.orchestrator.route;

import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.id.InstanceId;

/** The parameters that several routes have. */
public final class Parameters {

    /** How a parameter gives a time; for descriptions. */
    public static final String MOMENT = "An ISO 8601 time, a UTC date, or an age such as `12h`.";

    public static final int LONGEST_IDEMPOTENCY_KEY = 255;
    public static final Parameter IF_MATCH = Parameter.header(
            "If-Match",
            String.class,
            "\"<sequence>\": execute only if this is still the cluster's latest sequence number.");
    public static final Parameter IDEMPOTENCY_KEY = Parameter.header(
                    "Idempotency-Key",
                    String.class,
                    "A repeated request with the same key and body gets the same response."
                            + " The last 1000 keys are kept for 24 hours in the journal's database, for all orchestrators."
                            + " After a 503 the request may be repeated with the same key. Each named token has its own keys.")
            .atLeast(1)
            .atMost(LONGEST_IDEMPOTENCY_KEY);
    public static final Parameter FROM = Parameter.query("from", long.class, "First sequence number to return.")
            .atLeast(1)
            .byDefault(1);
    public static final Parameter DELETE_DATA = Parameter.query(
            "deleteData", boolean.class, "Also delete the data directories. Without it, data is never deleted.");
    public static final Parameter NO_TERMINATE = Parameter.query(
            "noTerminate", boolean.class, "Abort the operation instead of ending transactions that outlast the drain.");
    public static final Parameter DRY_RUN =
            Parameter.query("dryRun", boolean.class, "Answer with the `plans`, and change nothing.");
    public static final Parameter AGREED = Parameter.header(
            "Agreed-Harms",
            String.class,
            "The ids of the `harms` in a dry run's plans, separated by commas, or `none`. If the plan has another harm by now, the command is refused with `plan-changed`.");
    public static final Parameter FORCE = Parameter.query(
            "force",
            boolean.class,
            "Take away the last synchronous standby although another one is drained. Commits then wait.");
    public static final Parameter SINCE = Parameter.query("since", String.class, "Start of the period. " + MOMENT);
    public static final Parameter UNTIL = Parameter.query("until", String.class, "End of the period. " + MOMENT);
    public static final Parameter CANDIDATE =
            Parameter.query("candidate", InstanceId.class, "Replica to promote (default: the best).");
    public static final Parameter REASON = Parameter.query(
                    "reason",
                    String.class,
                    "Why, in one line of up to %d characters. It is recorded with the caller in the command's events."
                            .formatted(Attribution.LONGEST_REASON))
            .atLeast(1)
            .atMost(Attribution.LONGEST_REASON);

    private Parameters() {}
}
