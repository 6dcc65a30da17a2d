package io.matriarch.agent.inspection;

import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.inspection.Inspection;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's socket for inspections, which saves the start of an {@link InspectorMain}. */
public final class InspectionSocket {

    private static final Logger LOG = LoggerFactory.getLogger(InspectionSocket.class);

    private InspectionSocket() {}

    /**
     * Listens until the result is closed.
     *
     * @param directory the agent's, which only its user can enter
     */
    public static Closeable open(Path directory, Waiting waiting) {
        var inspections = new Inspections(directory.resolve("config.json"), waiting, ZoneId.systemDefault());
        return Thread.ofVirtual()
                .name("inspections")
                .start(() -> listen(directory.resolve(Inspection.SOCKET), inspections))::interrupt;
    }

    private static void listen(Path socket, Inspections inspections) {
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            Files.deleteIfExists(socket);
            listener.bind(UnixDomainSocketAddress.of(socket));
            while (true) {
                var connection = listener.accept();
                Thread.ofVirtual().name("inspection").start(() -> serve(connection, inspections));
            }
        } catch (IOException closed) {
            LOG.debug("not listening on {}: {}", socket, closed.getMessage());
        }
    }

    private static void serve(SocketChannel connection, Inspections inspections) {
        try (connection) {
            inspections.serve(Channels.newInputStream(connection), Channels.newOutputStream(connection), () -> {});
        } catch (IOException | InterruptedException ended) {
            LOG.debug("a connection for inspections has ended: {}", ended.getMessage());
        }
    }
}
