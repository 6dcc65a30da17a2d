package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.util.Optional;

/**
 * What an agent tells the agent that holds the decider key, through etcd.
 *
 * @param process differs for each start of the agent
 * @param needsDecider whether it sees something that the stored cluster state does not account for
 * @param walUnchangedFor for how long the agent has seen no new WAL; agents before 0.4.0 do not say
 */
public record MemberReport(
        long process,
        boolean needsDecider,
        AgentReport report,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Duration> walUnchangedFor) {}
