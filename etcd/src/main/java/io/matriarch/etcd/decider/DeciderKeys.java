package io.matriarch.etcd.decider;

import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/** The keys by which one process at a time decides for a cluster. */
public record DeciderKeys(LeaderKeys cluster) {

    private static final String ORCHESTRATOR = "orchestrator";

    /** {@code orchestrator}, or the name of the instance whose agent decides; bound to the holder's lease. */
    public String decider() {
        return cluster.named("decider");
    }

    /** The cluster state as an orchestrator last stored it: a {@link DeciderView.Base}. */
    public String base() {
        return below() + "base";
    }

    /** The state after the decision log: a {@link DeciderView.Head}. Absent while the log is empty. */
    public String head() {
        return log() + "head";
    }

    /** An entry of the decision log, counted from 1. */
    public String entry(int number) {
        return log() + number;
    }

    /** The assignments of an agent that decides; bound to its lease. */
    public String orders() {
        return below() + "orders";
    }

    /** A member's last report to an agent that decides; bound to that agent's lease. */
    public String report(InstanceId instance) {
        return below() + "reports/" + instance.value();
    }

    /** The prefix of the entries and the head. */
    public String log() {
        return below() + "log/";
    }

    String below() {
        return decider() + "/";
    }

    /** The value of the decider key. An instance's name ends in a number, so it is never that of an orchestrator. */
    static String holder(Optional<InstanceId> agent) {
        return agent.map(InstanceId::value).orElse(ORCHESTRATOR);
    }

    /** The entry in a value of {@link #entry}. */
    public static Optional<LoggedDecision> parseEntry(String value) {
        return DeciderJson.read(value, LoggedDecision.class);
    }

    /** The state in a value of {@link #base}. */
    public static Optional<DeciderView.Base> parseBase(String value) {
        return DeciderJson.read(value, DeciderView.Base.class);
    }

    /** Whether that value of the decider key names an orchestrator. */
    public static boolean isOrchestrator(String holder) {
        return holder.equals(ORCHESTRATOR);
    }
}
