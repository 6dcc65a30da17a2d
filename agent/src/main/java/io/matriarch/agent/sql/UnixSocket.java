package io.matriarch.agent.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.function.UnaryOperator;

/** A connected Unix domain socket as a {@link Socket} with a read timeout, as far as the JDBC driver uses one. The JDK has only the channel. */
public final class UnixSocket extends Socket {

    private static final int BUFFER_BYTES = 8_192;

    private final SocketChannel channel;
    private final Selector selector;
    private volatile int timeoutMillis;
    private UnaryOperator<ByteBuffer> nextWrite = UnaryOperator.identity();

    private UnixSocket(SocketChannel channel, Selector selector) throws SocketException {
        super((SocketImpl) null);
        this.channel = channel;
        this.selector = selector;
    }

    /** Never waits: a server whose backlog is full refuses. */
    public static UnixSocket connect(String path) throws IOException {
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(path))) {
                throw new SocketException("no connection to " + path);
            }
            return new UnixSocket(channel, Selector.open());
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    /** The driver's first write is its whole startup message. */
    public void editFirstWrite(UnaryOperator<ByteBuffer> edit) {
        nextWrite = edit;
    }

    private void await(int operation) throws IOException {
        try {
            channel.register(selector, operation);
            if (selector.select(_ -> {}, timeoutMillis) == 0) {
                throw isClosed() ? new SocketException("Socket closed") : new SocketTimeoutException("timed out");
            }
        } catch (ClosedSelectorException | CancelledKeyException closed) {
            throw new SocketException("Socket closed", closed);
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                var buffer = ByteBuffer.wrap(bytes, offset, length);
                var count = channel.read(buffer);
                while (count == 0 && length > 0) {
                    await(SelectionKey.OP_READ);
                    count = channel.read(buffer);
                }
                return count;
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                var buffer = nextWrite.apply(ByteBuffer.wrap(bytes, offset, length));
                nextWrite = UnaryOperator.identity();
                while (buffer.hasRemaining()) {
                    if (channel.write(buffer) == 0) {
                        await(SelectionKey.OP_WRITE);
                    }
                }
            }
        };
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void setTcpNoDelay(boolean on) {}

    @Override
    public void setKeepAlive(boolean on) {}

    @Override
    public int getSendBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public int getReceiveBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            channel.close();
        }
    }
}
