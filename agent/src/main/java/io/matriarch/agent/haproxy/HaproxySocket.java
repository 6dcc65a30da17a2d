package io.matriarch.agent.haproxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** HAProxy's admin socket and master socket. */
public final class HaproxySocket {

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int PART_BYTES = 8 << 10;

    private HaproxySocket() {}

    /** Sends one line and returns the answer. A process that hangs still accepts the line, so reading has a timeout. */
    public static String ask(Path socket, String question) throws IOException {
        var answer = new ByteArrayOutputStream();
        ask(socket, question, answer);
        return answer.toString(StandardCharsets.UTF_8);
    }

    /** The same for a long answer. */
    static void ask(Path socket, String question, OutputStream answer) throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                var selector = Selector.open()) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(ByteBuffer.wrap((question + "\n").getBytes(StandardCharsets.UTF_8)));
            channel.shutdownOutput();
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ);
            var part = ByteBuffer.allocate(PART_BYTES);
            while (selector.select(TIMEOUT_MILLIS) > 0) {
                selector.selectedKeys().clear();
                if (channel.read(part) < 0) {
                    return;
                }
                answer.write(part.array(), 0, part.position());
                part.clear();
            }
            throw new SocketTimeoutException(socket + " does not respond");
        }
    }
}
