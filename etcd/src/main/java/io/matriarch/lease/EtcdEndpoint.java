package io.matriarch.lease;

import java.net.URI;

/**
 * Where one member of etcd listens for clients.
 *
 * @param encrypted whether by TLS
 * @param port 1 to 65535; 2379 by custom
 */
record EtcdEndpoint(boolean encrypted, String host, int port) {

    /**
     * Reads {@code http://10.10.10.10:2379}, or the same with {@code https}.
     *
     * @throws IllegalArgumentException for anything else
     */
    static EtcdEndpoint parse(String url) {
        var uri = URI.create(url);
        var encrypted = "https".equals(uri.getScheme());
        if (!(encrypted || "http".equals(uri.getScheme()))
                || uri.getHost() == null
                || uri.getPort() < 1
                || uri.getUserInfo() != null) {
            throw new IllegalArgumentException("'" + url + "': an etcd endpoint is http(s)://<host>:<port>");
        }
        return new EtcdEndpoint(encrypted, uri.getHost(), uri.getPort());
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
