package io.matriarch.protocol.agent;

/**
 * What an agent tells the agent that holds the decider key, through etcd.
 *
 * @param process differs for each start of the agent
 * @param needsDecider whether it sees something that the stored cluster state does not account for
 */
public record MemberReport(long process, boolean needsDecider, AgentReport report) {}
