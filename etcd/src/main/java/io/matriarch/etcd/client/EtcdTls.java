package io.matriarch.etcd.client;

import io.grpc.netty.GrpcSslContexts;
import io.matriarch.etcd.pem.PemBlocks;
import io.matriarch.etcd.pem.PrivateKeys;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.value.Require;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * TLS to etcd. The server's certificate is verified against its name or address, and a client certificate is presented
 * if there is one.
 */
public final class EtcdTls {

    private EtcdTls() {}

    /**
     * A key that does not match its certificate is detected only when a connection is made.
     *
     * @throws IllegalArgumentException if a certificate or the key is invalid; the message quotes neither
     */
    public static SslContext of(EtcdAccess access) {
        var context = GrpcSslContexts.forClient();
        access.authorities()
                .ifPresent(pem -> part("the CA certificates for etcd", () -> context.trustManager(stream(pem))));
        access.identity()
                .ifPresent(own -> part(
                        "the client certificate and its key",
                        () -> context.keyManager(PrivateKeys.read(own.key()), chain(own.certificates()))));
        try {
            return context.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot set up TLS for etcd: " + e.getMessage(), e);
        }
    }

    /** Other blocks, such as the key, are skipped. */
    private static List<X509Certificate> chain(String pem) {
        var chain = new ArrayList<X509Certificate>();
        try {
            var factory = CertificateFactory.getInstance("X.509");
            for (var der : PemBlocks.decode(pem, "CERTIFICATE")) {
                chain.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
            }
        } catch (CertificateException damaged) {
            throw new IllegalArgumentException("damaged certificate", damaged);
        }
        Require.that(!chain.isEmpty(), "no certificate in PEM format");
        return chain;
    }

    private static void part(String what, Runnable use) {
        try {
            use.run();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + " cannot be used: " + reason(e), e);
        }
    }

    private static String reason(Throwable failure) {
        return failure.getCause() == null ? String.valueOf(failure.getMessage()) : reason(failure.getCause());
    }

    private static InputStream stream(String pem) {
        return new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII));
    }
}
