package io.matriarch.agent;

import io.matriarch.json.ProtocolJson;

/**
 * The JSON of the control channel and of the agent's files; both ends of the channel use this one. Durations are ISO 8601
 * ({@code PT10S}), an absent value is null, and properties that are not known are skipped.
 */
public final class AgentJson {

    private AgentJson() {}

    /** One document on one line, without the line's end. */
    public static String write(Object value) {
        return ProtocolJson.write(value);
    }

    /**
     * Reads one document.
     *
     * @throws IllegalArgumentException when it is not one of that type; says where, and quotes nothing of it: it may hold a
     *     password
     */
    public static <T> T read(String json, Class<T> type) {
        return ProtocolJson.read(json, type);
    }
}
