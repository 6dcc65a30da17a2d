package io.matriarch.simulator.sla;

/** The cases in which {@code pg_rto} does not apply to an outage. The gate has a budget for each. */
public enum RtoExclusion {
    SEVERAL_FAULTS("several faults at once"),
    ALL_HOSTS_AFFECTED("all hosts were affected, so no replica could be promoted"),
    ETCD_UNAVAILABLE("etcd was unavailable"),
    CLIENTS_CUT_OFF("only the clients' network path was cut"),
    NETWORK_DEGRADED("the whole network was degraded"),
    JOURNAL_UNAVAILABLE("the journal could not be written"),
    FENCING_FAILED("the old primary's host was reachable, but could not be fenced"),
    IN_OPERATION("an operation was in progress"),
    PAUSED("the cluster was paused"),
    CONNECTIONS_EXHAUSTED("clients and agents could not connect"),
    NO_SYNCHRONOUS_STANDBY("there was no synchronous standby yet, so none was eligible for promotion");

    private final String reason;

    RtoExclusion(String reason) {
        this.reason = reason;
    }

    /** The text in reports and in the gate's budget. */
    public String reason() {
        return reason;
    }
}
