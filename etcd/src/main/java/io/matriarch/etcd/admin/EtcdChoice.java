package io.matriarch.etcd.admin;

import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdEndpoint;
import io.matriarch.etcd.client.EtcdTls;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Which etcd a cluster uses: the orchestrator's setting, or else the inventory's group {@code etcd}, or else one on
 * this machine.
 *
 * @param configured URLs of the orchestrator's setting; empty when it has none
 * @param access the configured credentials, for any of them
 * @param prepared the certificates from {@code matriarch prepare}, used unless {@code access} has its own
 */
public record EtcdChoice(List<String> configured, EtcdAccess access, Optional<EtcdClientFiles> prepared) {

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
            EtcdTls.of(access);
        }
    }

    /** With no certificates from {@code prepare}. */
    public EtcdChoice(List<String> configured, EtcdAccess access) {
        this(configured, access, Optional.empty());
    }

    /** For an etcd without TLS or authentication. */
    public EtcdChoice(List<String> configured) {
        this(configured, EtcdAccess.OPEN);
    }

    /** Whether no endpoint is configured or declared, so that etcd is assumed to run on this host. */
    public boolean isAssumed(List<String> declared) {
        return configured.isEmpty() && declared.isEmpty();
    }

    /**
     * The endpoints for a cluster whose inventory declares {@code declared}.
     *
     * @throws java.io.UncheckedIOException as {@link #access(List)} does
     */
    public List<String> endpoints(List<String> declared) {
        var urls = urls(declared);
        return access(declared).encrypts()
                ? urls.stream().map(url -> url.replaceFirst("^http:", "https:")).toList()
                : urls;
    }

    /** As configured or declared: {@code http} may stand for {@code https}. */
    public List<String> urls(List<String> declared) {
        if (!configured.isEmpty()) {
            return configured;
        }
        return declared.isEmpty() ? HERE : declared;
    }

    /**
     * The certificates and the login for that cluster's etcd.
     *
     * @throws java.io.UncheckedIOException if a file of {@code prepare} is unreadable
     */
    public EtcdAccess access(List<String> declared) {
        return files().flatMap(files -> files.find(urls(declared)))
                .map(found -> new EtcdAccess(found.authorities(), found.identity(), access.login()))
                .orElse(access);
    }

    /**
     * The certificate of etcd's user root, if {@code prepare} has issued one from the CA that {@code ofAgents} trusts and its file is
     * readable, and otherwise {@code ofAgents}. The result must not be sent to an agent.
     */
    public EtcdAccess asOrchestrator(List<String> urls, EtcdAccess ofAgents) {
        try {
            return files().flatMap(files -> new LoginFiles(files).root().find(urls))
                    .filter(root -> root.authorities().equals(ofAgents.authorities()))
                    .orElse(ofAgents);
        } catch (UncheckedIOException damaged) {
            LoggerFactory.getLogger(EtcdChoice.class).warn("{}", damaged.getMessage());
            return ofAgents;
        }
    }

    /** Reads the orchestrator's certificates again for each new connection. */
    public EtcdAdmission admission(List<String> declared) {
        var admission = new EtcdAdmission(access, () -> asOrchestrator(urls(declared), access(declared)));
        prepared.ifPresent(files -> admission.keepAddressesIn(files.directory()));
        return admission;
    }

    /**
     * Takes over the certificates of an agent, if they are from {@code prepare} and this orchestrator has none. Otherwise a new or rebuilt
     * orchestrator would send the agent a configuration without them, and the primary would lose its lease.
     */
    public void recover(List<String> declared, List<String> urlsOfAgent, EtcdAccess ofAgent) {
        var common = urls(declared).stream()
                .filter(url -> urlsOfAgent.contains(url.replaceFirst("^http:", "https:")))
                .toList();
        files().filter(_ -> !common.isEmpty()).ifPresent(files -> files.recover(common, ofAgent));
    }

    private Optional<EtcdClientFiles> files() {
        return prepared.filter(_ -> !access.encrypts());
    }
}
