package io.matriarch.orchestrator.config;

import io.matriarch.orchestrator.tls.TlsSettings;
import io.matriarch.orchestrator.webhook.Webhook;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.KeyFile;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The orchestrator's settings, checked. {@code reference.conf} says what each means and its default.
 *
 * @param dataDirectory as given: relative to the working directory, or absolute
 */
public record MatriarchConfig(
        Path dataDirectory,
        Http http,
        Journal journal,
        Etcd etcd,
        Ssh ssh,
        Node node,
        Postgres postgres,
        Monitoring monitoring,
        Dns dns,
        Cluster cluster,
        TlsSettings tls,
        List<Webhook> webhooks) {

    /** Where the server writes the root certificates. */
    public Path caFile() {
        return dataDirectory.resolve("ca.crt");
    }

    /**
     * The API.
     *
     * @param token from the setting, the environment or {@code tokenFile}, in that order
     * @param tokenFile the server creates it if there is no token yet
     */
    public record Http(
            Listen listen, Optional<Secret> token, Optional<Path> tokenFile, boolean tls, List<String> names) {

        public String scheme() {
            return tls ? "https" : "http";
        }

        public boolean requiresToken() {
            return token.isPresent() || tokenFile.isPresent();
        }
    }

    /** Where events are kept. The URL never holds a password. */
    public record Journal(String url, Optional<String> user, Optional<Secret> password, Optional<Path> keyFile) {}

    /** @throws IllegalArgumentException if the URL is not that of a journal */
    public JournalConfig journalConfig() {
        return new JournalConfig(
                journal.url(),
                journal.user().orElse(""),
                journal.password().orElse(new Secret("")),
                journal.keyFile()
                        .map(file -> new KeyFile(file, true))
                        .orElseGet(() -> JournalConfig.defaultKeyFile(journal.url(), dataDirectory)));
    }

    /**
     * The etcd that holds the leader keys.
     *
     * @param endpoints URLs; empty to use the inventory's group {@code etcd}
     * @param caFile the CA of etcd's certificates, in PEM
     * @param identity the client certificate
     * @param login an etcd user and its password
     */
    public record Etcd(
            List<String> endpoints,
            Optional<Path> caFile,
            Optional<Identity> identity,
            Optional<EtcdAccess.Login> login) {
        public Etcd {
            endpoints = List.copyOf(endpoints);
        }

        /** Both in PEM. */
        public record Identity(Path certificateFile, Path keyFile) {}
    }

    /**
     * How nodes are reached.
     *
     * @param identityFile if absent, the default keys in {@code ~/.ssh}
     */
    public record Ssh(
            String user,
            int port,
            Optional<Path> identityFile,
            Path knownHosts,
            Optional<Secret> passphrase,
            Optional<Path> agentSocket,
            Optional<JumpHost> jumpHost) {

        /** As the argument of {@code ssh -J}. */
        public record JumpHost(Optional<String> user, Listen address) {}
    }

    /** Paths on the database hosts. */
    public record Node(String baseDirectory, Optional<String> javaHome) {}

    /** PostgreSQL on the nodes. */
    public record Postgres(Optional<String> binDirectory) {}

    /** Where Prometheus's file_sd target files are written. */
    public record Monitoring(Path targetsDirectory) {}

    /** Where dnsmasq's hosts files are written. */
    public record Dns(Path hostsDirectory) {}

    /**
     * The other orchestrators.
     *
     * @param seeds the same for all; empty when there is one
     * @param etcdNamespace prefix of the split-brain lease in etcd
     */
    public record Cluster(Listen listen, List<Listen> seeds, String etcdNamespace) {
        public Cluster {
            seeds = List.copyOf(seeds);
        }
    }
}
