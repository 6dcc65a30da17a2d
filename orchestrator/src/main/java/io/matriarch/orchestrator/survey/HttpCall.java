package io.matriarch.orchestrator.survey;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.etcd.EtcdUrls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;

/** Single HTTP requests to one server, each with a timeout. */
public record HttpCall(String baseUrl, Optional<String> authorization, Optional<SSLSocketFactory> tls) {

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final int READ_TIMEOUT_MILLIS = 10_000;

    public record Response(int status, String body) {

        public JsonNode json() throws IOException {
            return WireJson.lenient().readTree(body);
        }
    }

    public Response get(String path) throws IOException {
        return response(open(path));
    }

    /** Empty without TLS. */
    public Optional<X509Certificate> serverCertificate(String path) throws IOException {
        if (!(open(path) instanceof HttpsURLConnection connection)) {
            return Optional.empty();
        }
        try {
            connection.connect();
            return Optional.of((X509Certificate) connection.getServerCertificates()[0]);
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        var connection =
                (HttpURLConnection) URI.create(EtcdUrls.withoutName(baseUrl).replaceFirst("/$", "") + path)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        connection.setReadTimeout(READ_TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "*/*");
        authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
        if (connection instanceof HttpsURLConnection encrypted) {
            tls.ifPresent(encrypted::setSSLSocketFactory);
            EtcdUrls.tlsName(baseUrl)
                    .ifPresent(name -> encrypted.setHostnameVerifier((_, session) -> isFor(session, name)));
        }
        return connection;
    }

    private static boolean isFor(SSLSession session, String name) {
        try {
            return SubjectNames.cover((X509Certificate) session.getPeerCertificates()[0], name);
        } catch (SSLPeerUnverifiedException anonymous) {
            return false;
        }
    }

    private static Response response(HttpURLConnection connection) throws IOException {
        var status = connection.getResponseCode();
        var stream = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        try (var body = stream == null ? InputStream.nullInputStream() : stream) {
            return new Response(status, new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** The authorization is a secret. */
    @Override
    public String toString() {
        return baseUrl;
    }
}
