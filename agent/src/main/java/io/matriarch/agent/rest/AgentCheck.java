package io.matriarch.agent.rest;

import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A request to another member's REST port. */
public final class AgentCheck {

    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int ANSWER_BYTES = 1_024;

    private AgentCheck() {}

    /** The response with its status line and headers; empty without one. An agent that serves HTTPS accepts plain HTTP from a member's address. */
    public static String get(AgentConfig own, Member member, String path) {
        var request = "GET %s HTTP/1.0\r\n\r\n".formatted(path);
        try (var socket = new Socket()) {
            socket.bind(new InetSocketAddress(own.address().value(), 0));
            socket.connect(
                    new InetSocketAddress(
                            member.address().value(), own.settings().restPort()),
                    TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(ANSWER_BYTES), StandardCharsets.US_ASCII);
        } catch (IOException silent) {
            return "";
        }
    }

    public static boolean hasStatus(String response, int status) {
        return response.startsWith("HTTP/1.1 " + status);
    }
}
