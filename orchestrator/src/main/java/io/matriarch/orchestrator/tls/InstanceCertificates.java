package io.matriarch.orchestrator.tls;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.member.TlsConfig.Certificate;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.TlsReport;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues and renews the certificates of instances, and keeps them and each {@link ClusterTls} in the secret store. What
 * a configuration implies is stored before it is returned. Calls block, except where noted.
 */
public final class InstanceCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(InstanceCertificates.class);
    private static final String OF_CLUSTER = "tls";

    /**
     * @param keptUnder for a certificate that was found on its host: the CA of that time. Clients may not know that CA yet, so the certificate
     *     stays until it has to be replaced or the user names another
     */
    record Stored(Certificate certificate, Optional<String> keptUnder) {
        IssuedCertificate dates() {
            return IssuedCertificate.of(certificate.chainPem(), certificate.keyPem());
        }
    }

    /** @param config absent where the cluster needs no certificates */
    private record Issue(Optional<TlsConfig> config, Optional<IssuedCertificate> dates) {}

    private final SecretStore secrets;
    private final CertificateAuthority authority;
    private final String issuer;
    private final InstantSource clock;
    private final Map<ClusterName, Object> locks = new ConcurrentHashMap<>();
    private final Map<ClusterName, Long> revisions = new ConcurrentHashMap<>();
    private final Map<InstanceId, Issue> issues = new ConcurrentHashMap<>();

    public InstanceCertificates(SecretStore secrets, CertificateAuthority authority, InstantSource clock) {
        this.secrets = secrets;
        this.authority = authority;
        this.issuer = TlsConfig.identify(authority.chainPem());
        this.clock = clock;
    }

    /** Takes over what a host has and this journal lacks. To be called before anything is issued to that host. */
    public void inspect(AgentConfig onHost) {
        var instance = onHost.instance();
        synchronized (lock(instance)) {
            var stored = stored(instance);
            var newer = onHost.tls()
                    .filter(tls -> stored.filter(known -> !isOlder(known, tls)).isEmpty());
            var before = read(instance.cluster());
            write(
                    instance.cluster(),
                    before,
                    newer.map(tls -> before.trusting(tls.trustedPem()))
                            .orElse(before)
                            .found(onHost));
            newer.ifPresent(tls -> store(instance, new Stored(tls.certificate(), Optional.of(issuer))));
        }
    }

    private static boolean isOlder(Stored known, TlsConfig onHost) {
        var found = new Stored(onHost.certificate(), Optional.empty());
        return known.dates().notBefore().isBefore(found.dates().notBefore());
    }

    /** What that instance is to have now. */
    public Optional<TlsConfig> of(NodeProfile profile) {
        return issue(profile, UnaryOperator.identity());
    }

    /** Records what the instance has loaded. Returns whether its configuration has changed, for that or any other reason. */
    boolean refresh(NodeProfile profile, Optional<TlsReport> loaded) {
        var instance = profile.instance();
        synchronized (lock(instance)) {
            var before = Optional.ofNullable(issues.get(instance)).flatMap(Issue::config);
            return !before.equals(issue(
                    profile,
                    cluster -> loaded.map(report -> cluster.confirmed(instance, report))
                            .orElse(cluster)));
        }
    }

    /** Changes whenever a member's configuration may have to. Does not block. */
    long revision(ClusterName cluster) {
        return revisions.getOrDefault(cluster, 0L);
    }

    /** Does not block. */
    boolean isDue(InstanceId instance) {
        return Optional.ofNullable(issues.get(instance))
                .flatMap(Issue::dates)
                .filter(dates -> dates.isDue(now()))
                .isPresent();
    }

    Instant now() {
        return clock.instant();
    }

    private Optional<TlsConfig> issue(NodeProfile profile, UnaryOperator<ClusterTls> update) {
        var instance = profile.instance();
        synchronized (lock(instance)) {
            var before = read(instance.cluster());
            var cluster = update.apply(before).issuing(profile);
            var issue = new Issue(Optional.empty(), Optional.empty());
            if (cluster.needsCertificate(profile)) {
                cluster = cluster.trusting(authority.trustedPem(), issuer, profile);
                var stored = certificate(profile, cluster);
                var config = cluster.configuration(profile, stored.certificate());
                cluster = cluster.sending(instance, config);
                issue = new Issue(Optional.of(config), Optional.of(stored.dates()));
            }
            write(instance.cluster(), before, cluster);
            issues.put(instance, issue);
            return issue.config();
        }
    }

    private Stored certificate(NodeProfile profile, ClusterTls cluster) {
        var instance = profile.instance();
        var names = CertificateNames.of(profile);
        return stored(instance)
                .filter(stored -> stored.certificate().names().equals(names))
                .filter(stored -> !stored.dates().isDue(now()))
                .filter(stored -> stored.certificate().issuer().equals(issuer) || mayStay(stored, cluster, profile))
                .orElseGet(() -> {
                    var issued = authority.issue(new Subject(instance.value(), names), now());
                    var stored = new Stored(
                            new Certificate(issued.certificatePem(), issued.keyPem(), names, issuer), Optional.empty());
                    store(instance, stored);
                    LOG.info("issued a certificate for {}, valid until {}", instance, issued.notAfter());
                    return stored;
                });
    }

    /** Whether a certificate of another CA may stay. That CA may have been dropped while TLS was off. */
    private boolean mayStay(Stored stored, ClusterTls cluster, NodeProfile profile) {
        return cluster.trusts(stored.certificate().chainPem())
                && (stored.keptUnder().equals(Optional.of(issuer)) || !cluster.isTrustedByAll(profile));
    }

    private ClusterTls read(ClusterName name) {
        return secrets.get(name, OF_CLUSTER)
                .map(json -> ProtocolJson.read(json.value(), ClusterTls.class))
                .orElse(ClusterTls.NONE);
    }

    private void write(ClusterName name, ClusterTls before, ClusterTls after) {
        if (!after.equals(before)) {
            secrets.put(name, OF_CLUSTER, new Secret(ProtocolJson.write(after)));
            revisions.merge(name, 1L, Long::sum);
        }
    }

    private Optional<Stored> stored(InstanceId instance) {
        return secrets.get(instance.cluster(), name(instance))
                .map(json -> ProtocolJson.read(json.value(), Stored.class));
    }

    private void store(InstanceId instance, Stored stored) {
        secrets.put(instance.cluster(), name(instance), new Secret(ProtocolJson.write(stored)));
    }

    private static String name(InstanceId instance) {
        return OF_CLUSTER + "/" + instance.value();
    }

    private Object lock(InstanceId instance) {
        return locks.computeIfAbsent(instance.cluster(), _ -> new Object());
    }
}
