package io.matriarch.protocol.drain;

import java.util.Optional;

/**
 * One member's answer to {@code matriarch reconnect}.
 *
 * @param problem why its poolers may not have renewed their server connections
 */
public record Reconnection(Optional<String> problem) {
    public static Reconnection unknown(String why) {
        return new Reconnection(Optional.of(why));
    }
}
