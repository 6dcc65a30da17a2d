package io.matriarch.app.fuzz;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import java.nio.charset.StandardCharsets;

/** A line of the control channel, in either direction, is refused or gives a message that can be written and read again. */
public final class MessagesFuzzer {

    private MessagesFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var line = new String(input, StandardCharsets.UTF_8);
        read(line, FromAgent.class);
        read(line, ToAgent.class);
    }

    private static <T> void read(String line, Class<T> type) {
        T message;
        try {
            message = ProtocolJson.read(line, type);
        } catch (IllegalArgumentException refused) {
            return;
        }
        requireRoundTrip(message, type);
    }

    static <T> void requireRoundTrip(T value, Class<T> type) {
        var line = ProtocolJson.write(value);
        if (line.contains("\n") || !ProtocolJson.read(line, type).equals(value)) {
            throw new AssertionError("changed by writing and reading: " + line);
        }
    }
}
