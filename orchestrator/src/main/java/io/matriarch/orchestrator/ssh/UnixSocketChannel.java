package io.matriarch.orchestrator.ssh;

import java.util.concurrent.CompletableFuture;
import net.schmizz.sshj.common.SSHException;
import net.schmizz.sshj.common.SSHPacket;
import net.schmizz.sshj.connection.Connection;
import net.schmizz.sshj.connection.channel.ChannelInputStream;
import net.schmizz.sshj.connection.channel.direct.AbstractDirectChannel;

/**
 * A channel to a unix socket on the other side, which sshj lacks: OpenSSH's {@code direct-streamlocal@openssh.com}, section 2.4 of
 * its file PROTOCOL.
 */
final class UnixSocketChannel extends AbstractDirectChannel {

    private final String path;
    private final CompletableFuture<Void> inputEnded = new CompletableFuture<>();
    private volatile Runnable onData = () -> {};

    UnixSocketChannel(Connection connection, String path) {
        super(connection, "direct-streamlocal@openssh.com");
        this.path = path;
    }

    /** Runs {@code data} after each packet, on the thread that reads the connection. The result completes once a read can no longer block. */
    CompletableFuture<Void> observe(Runnable data) {
        onData = data;
        return inputEnded;
    }

    @Override
    protected void receiveInto(ChannelInputStream stream, SSHPacket packet) throws SSHException {
        super.receiveInto(stream, packet);
        onData.run();
    }

    @Override
    protected void eofInputStreams() {
        super.eofInputStreams();
        inputEnded.complete(null);
    }

    @Override
    protected void closeAllStreams() {
        eofInputStreams();
        super.closeAllStreams();
    }

    /** The input ends first: ending the output waits for a writer whose window is full. */
    @Override
    public void notifyError(SSHException error) {
        ((ChannelInputStream) getInputStream()).notifyError(error);
        inputEnded.complete(null);
        super.notifyError(error);
    }

    /** Besides the usual: the path, and two fields that are reserved. */
    @Override
    protected SSHPacket buildOpenReq() {
        var request = super.buildOpenReq();
        request.putString(path);
        request.putString("");
        request.putUInt32(0);
        return request;
    }
}
