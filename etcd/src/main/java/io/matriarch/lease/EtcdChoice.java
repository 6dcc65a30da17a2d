package io.matriarch.lease;

import io.matriarch.protocol.agent.EtcdAccess;
import java.util.List;

/**
 * Which etcd keeps the leases of a cluster: the orchestrator's own setting wins over the inventory's group {@code etcd}, and
 * where neither names one it is expected on this machine.
 *
 * @param configured URLs of the orchestrator's setting; empty when it has none
 * @param access by what any of them lets its clients in
 */
public record EtcdChoice(List<String> configured, EtcdAccess access) {

    private static final List<String> HERE = List.of("http://127.0.0.1:2379");

    /**
     * Checks URLs and certificates.
     *
     * @throws IllegalArgumentException when a URL is not {@code http(s)://<host>:<port>}, or a certificate or key cannot be used
     */
    public EtcdChoice {
        configured = List.copyOf(configured);
        configured.forEach(EtcdEndpoint::parse);
        if (access.encrypts()) {
            EtcdEncryption.of(access);
        }
    }

    /** Of an etcd that talks to everybody. */
    public EtcdChoice(List<String> configured) {
        this(configured, EtcdAccess.OPEN);
    }

    /** Whether nobody says where it is, so that it is taken to be on the same host. */
    public boolean isAssumed(List<String> declared) {
        return configured.isEmpty() && declared.isEmpty();
    }

    /** The endpoints for a cluster whose inventory declares {@code declared}. */
    public List<String> endpoints(List<String> declared) {
        if (!configured.isEmpty()) {
            return configured;
        }
        var urls = declared.isEmpty() ? HERE : declared;
        return access.encrypts()
                ? urls.stream().map(url -> url.replaceFirst("^http:", "https:")).toList()
                : urls;
    }
}
