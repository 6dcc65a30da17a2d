package io.matriarch.orchestrator.handover;

import io.matriarch.orchestrator.node.NodeProfile;
import java.util.List;

/** The hosts of a cluster that has no agents. Calls block, and throw {@link HandoverFailure}. */
public interface HandoverHosts {

    /** Runs an action of handover.sh and returns the lines that it prints. Arguments must not be secret. */
    List<String> run(NodeProfile host, String action, List<String> arguments);

    /** Writes a file in {@code <instance>/adopted}. */
    void store(NodeProfile host, String name, String text);

    /** Writes handover.sh there, with all arguments before the action filled in. */
    void storeScript(NodeProfile host, String name);

    /** Copies the agent to the host, and does not start it. */
    void installAgent(NodeProfile host);

    /** Writes there the programs that answer health checks between an agent and Patroni. */
    void storeStandIn(NodeProfile host);
}
