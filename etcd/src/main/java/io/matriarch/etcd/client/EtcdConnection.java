package io.matriarch.etcd.client;

import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdUrls;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The client URLs of one etcd, and the credentials for it. Stored as JSON. */
public record EtcdConnection(List<String> endpoints, EtcdAccess access) {

    public EtcdConnection {
        endpoints = List.copyOf(endpoints);
    }

    /** Whether one of {@code urls} has the host and port of {@code url}. */
    public static boolean names(List<String> urls, String url) {
        return urls.stream().anyMatch(other -> !Collections.disjoint(addresses(other), addresses(url)));
    }

    /** Whether two lists of URLs have a host and port in common. */
    public static boolean overlap(List<String> some, List<String> others) {
        return others.stream().anyMatch(url -> names(some, url));
    }

    private static List<String> addresses(String url) {
        var uri = URI.create(url);
        return Stream.concat(Stream.of(uri.getHost()), EtcdUrls.name(url).stream())
                .map(host -> host + ":" + uri.getPort())
                .toList();
    }

    @Override
    public String toString() {
        return String.join(", ", endpoints);
    }
}
