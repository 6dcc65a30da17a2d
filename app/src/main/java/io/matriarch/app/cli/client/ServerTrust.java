package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.tls.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * The certificates that the command line trusts.
 *
 * @param own absent for the JVM's default trust store
 */
record ServerTrust(Optional<SSLSocketFactory> own) {

    static final String CA_FILE = "MATRIARCH_CA_FILE";

    static ServerTrust of(Shell shell, List<URI> servers) {
        var encrypted = servers.stream().anyMatch(server -> server.getScheme().equals("https"));
        return new ServerTrust(shell.variable(CA_FILE).filter(_ -> encrypted).map(ServerTrust::read));
    }

    private static SSLSocketFactory read(String file) {
        try {
            return TlsContexts.trusting(Files.readString(Path.of(file))).getSocketFactory();
        } catch (IOException | IllegalArgumentException unusable) {
            throw CliFailure.usage("%s='%s': expected a readable PEM file with certificates".formatted(CA_FILE, file));
        }
    }

    void applyTo(HttpURLConnection connection) {
        if (connection instanceof HttpsURLConnection encrypted) {
            own.ifPresent(encrypted::setSSLSocketFactory);
        }
    }

    /** The message for a failed TLS handshake; empty for any other failure. */
    static Optional<String> refusal(URI server, IOException failure) {
        if (failure.getCause() instanceof CertificateException untrusted) {
            return Optional.of(
                    String.valueOf(untrusted.getMessage()).contains("subject alternative")
                            ? "the certificate of %s is not for that name; add %s to the server's matriarch.http.names"
                                    .formatted(server, server.getHost())
                            : "the certificate of %s is not trusted; copy ca.crt from the server's data directory, and set %s to it"
                                    .formatted(server, CA_FILE));
        }
        return Optional.of("TLS handshake with %s failed (%s); check that matriarch.http.tls is on, or use http://"
                        .formatted(server, failure.getMessage()))
                .filter(_ -> failure instanceof SSLException);
    }
}
