package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ReportDeltas;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.member.AgentConfig;
import java.nio.charset.StandardCharsets;

/**
 * The format of the control channel: one JSON document or {@link ReportDeltas delta} on each line, in UTF-8, of at most
 * {@link #LONGEST} bytes.
 */
final class AgentLines {

    /** A longer line is invalid. */
    static final int LONGEST = 1 << 20;

    private AgentLines() {}

    /** A line, its end included. */
    static byte[] line(ToAgent message) {
        return bytes(message);
    }

    /** The content of the agent's {@code config.json}. */
    static byte[] file(AgentConfig config) {
        return bytes(config);
    }

    /**
     * Reads one line without its end.
     *
     * @throws IllegalArgumentException when it is no message of an agent
     */
    static FromAgent read(byte[] line, ReportDeltas deltas) {
        return deltas.read(new String(line, StandardCharsets.UTF_8), json -> ProtocolJson.read(json, FromAgent.class));
    }

    private static byte[] bytes(Object document) {
        return (ProtocolJson.write(document) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
