package io.matriarch.orchestrator.server;

import io.matriarch.orchestrator.http.HttpSettings;
import io.matriarch.orchestrator.ssh.AgentInstallation;
import io.matriarch.orchestrator.ssh.SshSettings;
import io.matriarch.orchestrator.tls.TlsSettings;
import io.matriarch.persistence.journal.JournalConfig;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings from which an orchestrator is built.
 *
 * @param targets the directory of Prometheus file_sd target files
 * @param hosts the directory of hosts files for dnsmasq
 * @param remoteHost where other orchestrators reach this one
 * @param remotePort 0 for any free one
 * @param seeds {@code host:port} of the orchestrators to join; empty for a single orchestrator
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
