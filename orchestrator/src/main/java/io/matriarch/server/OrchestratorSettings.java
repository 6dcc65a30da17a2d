package io.matriarch.server;

import io.matriarch.http.HttpSettings;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.ssh.AgentInstallation;
import io.matriarch.ssh.SshSettings;
import io.matriarch.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * All that an orchestrator node is made from.
 *
 * @param targets where Prometheus finds whom to ask
 * @param hosts where dnsmasq finds names and addresses
 * @param remoteHost where other orchestrators reach this one
 * @param remotePort 0 for any free one
 * @param seeds {@code host:port} of orchestrators to join; empty: this one is by itself
 * @param etcdNamespace prefix of the split-brain lease in etcd
 */
public record OrchestratorSettings(
        HttpSettings http,
        JournalConfig journal,
        SshSettings ssh,
        AgentInstallation installation,
        Path targets,
        Path hosts,
        String remoteHost,
        int remotePort,
        List<String> seeds,
        String etcdNamespace,
        TlsSettings tls) {

    public OrchestratorSettings {
        seeds = List.copyOf(seeds);
    }
}
