package io.matriarch.protocol.etcd;

import io.matriarch.protocol.spec.HostNames;
import java.net.URI;
import java.util.Optional;

/**
 * The URL of an etcd member that an inventory gives by name is {@code http://10.10.10.10:2379#etcd1.example.com}: clients connect to the address
 * and verify the certificate against the name.
 */
public final class EtcdUrls {

    private EtcdUrls() {}

    /** As the inventory spells it. */
    public static Optional<String> name(String url) {
        return Optional.ofNullable(URI.create(url).getFragment());
    }

    /** Empty if the certificate has to be valid for the URL's host. */
    public static Optional<String> tlsName(String url) {
        return name(url).filter(HostNames::isDnsName);
    }

    public static String withoutName(String url) {
        return url.replaceFirst("#.*", "");
    }
}
