package io.matriarch.agent.control;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * Connects stdin and stdout to an agent's control socket, for an SSH session that cannot open the socket itself: sshd forbids forwarding, or the
 * login is another user. Writes one empty line when it is connected. Uses the JDK only.
 */
public final class ControlRelay {

    private static final int BUFFER_BYTES = 16_384;

    private ControlRelay() {}

    /** @param args the path of the socket */
    public static void main(String[] args) throws IOException {
        try (var socket = SocketChannel.open(UnixDomainSocketAddress.of(args[0]));
                var out = new FileOutputStream(FileDescriptor.out)) {
            out.write('\n');
            Thread.ofPlatform().daemon().start(() -> send(socket));
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (socket.read(buffer.clear()) >= 0) {
                out.write(buffer.array(), 0, buffer.position());
            }
        }
    }

    private static void send(SocketChannel socket) {
        try (var in = new FileInputStream(FileDescriptor.in)) {
            var bytes = new byte[BUFFER_BYTES];
            for (var count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                socket.write(ByteBuffer.wrap(bytes, 0, count));
            }
            socket.shutdownOutput();
        } catch (IOException closed) {
            // The agent has hung up, which ends the main thread too.
        }
    }
}
