package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.access.PoolerHba;
import io.matriarch.agent.config.SelfSignedCertificate;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.Encryption;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** TLS of a PgBouncer: towards its clients, and towards the pooler of another member. */
record PoolerTls(AgentConfig config, PoolerSpec pooler, Home home) {

    private static final String CERTIFICATE = "instance.crt";
    private static final String KEY = "instance.key";
    private static final String ROOTS = "root.crt";

    /** The issued certificate is among the pooler's own files, so a renewal is a changed configuration and causes a reload. */
    Map<String, String> files() {
        var files = new TreeMap<String, String>();
        issued().ifPresent(tls -> {
            files.put(CERTIFICATE, tls.certificate().chainPem());
            files.put(KEY, tls.certificate().keyPem().value());
            files.put(ROOTS, tls.trustedPem());
        });
        return files;
    }

    /** @param server the member that this pooler leads to */
    Map<String, String> settings(Optional<InstanceId> server) {
        var settings = new TreeMap<String, String>();
        var clients = towardsClients();
        if (clients != Encryption.DISABLED) {
            var selfSigned = SelfSignedCertificate.Pair.of(home);
            var isIssued = issued().isPresent();
            settings.put("client_tls_sslmode", clients == Encryption.REQUIRED ? "require" : "allow");
            settings.put(
                    "client_tls_cert_file",
                    isIssued ? CERTIFICATE : selfSigned.certificate().toString());
            settings.put(
                    "client_tls_key_file", isIssued ? KEY : selfSigned.key().toString());
            if (isIssued) {
                // Without it every reload parses all of the system's CA certificates, also while a switchover holds
                // clients.
                settings.put("client_tls_ca_file", ROOTS);
            }
            clientRoots().ifPresent(file -> settings.put("client_tls_ca_file", file));
        }
        var mode = towards(server, clients);
        settings.put("server_tls_sslmode", mode.word());
        if (mode == SslMode.VERIFY_FULL) {
            settings.put("server_tls_ca_file", ROOTS);
        }
        return settings;
    }

    /** A {@code cert} rule of the pooler trusts the same CA as one of PostgreSQL. */
    private Optional<String> clientRoots() {
        return Optional.ofNullable(config.settings().parameters().get("ssl_ca_file"))
                .filter(file -> file.matches("/[\\w./@+-]+") && PoolerHba.isInForce(config.settings()))
                .filter(_ -> lines().anyMatch(line -> line.method().equals("cert")));
    }

    private Stream<AccessRule.Line> lines() {
        return pooler.access().stream()
                .flatMap(access -> access.rules().stream())
                .flatMap(rule -> rule.lines().stream());
    }

    /** As strict as replication between the sites. */
    Map<String, String> towardsOtherSite() {
        var settings = settings(Optional.empty());
        var declared = config.settings().value(NamedSetting.UPSTREAM_SSLMODE).orElseThrow();
        var mode = towardsClients() == Encryption.REQUIRED && !declared.isEncrypted() ? SslMode.REQUIRE : declared;
        settings.put("server_tls_sslmode", mode.word());
        // Without a file, every reload parses all of the system's CA certificates.
        config.settings()
                .value(NamedSetting.UPSTREAM_SSLROOTCERT)
                .or(() -> issued().map(_ -> ROOTS))
                .ifPresent(file -> settings.put("server_tls_ca_file", file));
        return settings;
    }

    private SslMode towards(Optional<InstanceId> server, Encryption clients) {
        // Another member's pooler wants from this one what it wants from all clients.
        var least = clients == Encryption.REQUIRED ? SslMode.REQUIRE : SslMode.DISABLE;
        return server.filter(member -> !member.equals(config.instance()) && clients != Encryption.DISABLED)
                .flatMap(member -> issued().map(tls -> tls.towardsPoolerOf(member)))
                .filter(mode -> mode.compareTo(least) > 0)
                .orElse(least);
    }

    /** A rule for encrypted connections would match nobody if TLS were not offered. */
    private Encryption towardsClients() {
        var hasRule = lines().anyMatch(line -> line.type().equals("hostssl"))
                || (SitePair.isIn(config.settings())
                        && config.settings()
                                .value(NamedSetting.UPSTREAM_SSLMODE)
                                .orElseThrow()
                                .isEncrypted());
        var declared = pooler.encryption().orElse(issued().isPresent() ? Encryption.OFFERED : Encryption.DISABLED);
        return declared == Encryption.DISABLED && hasRule ? Encryption.OFFERED : declared;
    }

    private Optional<TlsConfig> issued() {
        return config.tls().filter(tls -> tls.mode() != TlsConfig.Mode.OFF);
    }
}
