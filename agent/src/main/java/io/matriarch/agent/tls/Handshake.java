package io.matriarch.agent.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Reads which certificates a port serves. They are not verified, so that an expired one is seen too; no data is sent. */
final class Handshake {

    private static final int TIMEOUT_MILLIS = 5_000;

    /** Its length, and its code. */
    private static final byte[] SSL_REQUEST =
            ByteBuffer.allocate(8).putInt(8).putInt(80_877_103).array();

    private Handshake() {}

    /** Of a port that speaks PostgreSQL's protocol; empty if it offers no TLS. */
    static List<X509Certificate> withPostgres(InetSocketAddress server) throws IOException {
        try (var socket = connect(server)) {
            socket.getOutputStream().write(SSL_REQUEST);
            return socket.getInputStream().read() == 'S' ? chain(socket, server) : List.of();
        }
    }

    static List<X509Certificate> with(InetSocketAddress server) throws IOException {
        try (var socket = connect(server)) {
            return chain(socket, server);
        }
    }

    private static Socket connect(InetSocketAddress server) throws IOException {
        var socket = new Socket();
        try {
            socket.connect(server, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    private static List<X509Certificate> chain(Socket socket, InetSocketAddress server) throws IOException {
        try (var tls = (SSLSocket) unverified().createSocket(socket, server.getHostString(), server.getPort(), false)) {
            tls.startHandshake();
            return Arrays.stream(tls.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        }
    }

    /** Of a new context: a resumed session would show the certificate of an earlier one. */
    static SSLSocketFactory unverified() throws IOException {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new AnyServer()}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java runtime has no TLS", missing);
        }
    }

    private static final class AnyServer implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("not a server");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
