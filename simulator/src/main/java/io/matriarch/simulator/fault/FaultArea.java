package io.matriarch.simulator.fault;

/** The component that a fault affects. */
public enum FaultArea {
    POSTGRES("PostgreSQL: crashes, hangs, disk and replication faults"),
    NODE("hosts and agents: crashes, freezes, clocks"),
    NETWORK("the network: partitions, packet loss, latency"),
    ETCD("etcd: freezes, quorum loss, ambiguous responses, leader elections"),
    ORCHESTRATOR("orchestrators and their journal"),
    OPERATOR("operator commands during faults"),
    UPSTREAM("the external upstream of a standby cluster: partitioned, down, replaced");

    private final String sentence;

    FaultArea(String sentence) {
        this.sentence = sentence;
    }

    /** A description for users. */
    public String sentence() {
        return sentence;
    }
}
