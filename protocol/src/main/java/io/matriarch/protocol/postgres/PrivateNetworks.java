package io.matriarch.protocol.postgres;

import java.util.List;

/** The networks that are not reachable from the internet: those of RFC 1918 and RFC 4193, and loopback. */
public final class PrivateNetworks {

    public static final List<String> ALL =
            List.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "127.0.0.0/8", "fc00::/7", "::1/128");

    private PrivateNetworks() {}
}
