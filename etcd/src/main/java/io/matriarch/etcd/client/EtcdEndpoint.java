package io.matriarch.etcd.client;

import io.matriarch.protocol.etcd.EtcdUrls;
import java.net.URI;
import java.util.Optional;

/**
 * Where one member of etcd listens for clients.
 *
 * @param encrypted whether it uses TLS
 * @param port 1 to 65535; usually 2379
 * @param tlsName what the member's certificate has to be valid for, if not the host
 */
public record EtcdEndpoint(boolean encrypted, String host, int port, Optional<String> tlsName) {

    /**
     * Reads {@code http://10.10.10.10:2379}, or the same with {@code https}.
     *
     * @throws IllegalArgumentException for anything else
     */
    public static EtcdEndpoint parse(String url) {
        var uri = URI.create(url);
        var encrypted = "https".equals(uri.getScheme());
        if (!(encrypted || "http".equals(uri.getScheme()))
                || uri.getHost() == null
                || uri.getPort() < 1
                || uri.getUserInfo() != null) {
            throw new IllegalArgumentException("'" + url + "': an etcd endpoint is http(s)://<host>:<port>");
        }
        return new EtcdEndpoint(encrypted, uri.getHost(), uri.getPort(), EtcdUrls.tlsName(url));
    }

    boolean isLiteral() {
        return host.startsWith("[") || host.matches("[0-9.]+");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
