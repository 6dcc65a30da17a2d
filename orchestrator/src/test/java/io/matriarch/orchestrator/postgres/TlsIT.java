package io.matriarch.orchestrator.postgres;

import static io.matriarch.agent.server.LocalServers.assertDone;
import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.server.LocalServers.Animal;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.Subject;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.member.TlsConfig.Offer;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.TlsReport;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Real servers with issued certificates. */
class TlsIT {

    private final CertificateAuthority ca = CertificateAuthority.create("ours", Instant.now(), new SecureRandom());
    private final CertificateAuthority other = CertificateAuthority.create("other", Instant.now(), new SecureRandom());
    private static final String ENCRYPTED_STANDBYS =
            "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl";

    @Test
    void membersCloneStreamAndRewindOverVerifiedTlsOnly() throws Exception {
        try (var herd = LocalServers.of(2)) {
            var first = herd.member(1);
            var second = herd.member(2);
            certify(first, ca, other);
            certify(second, ca, other);
            herd.bootstrap(1);

            assertThat(second.server().cloneFrom(first.asUpstream(), _ -> {}))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why()).contains("unable to find valid certification path"));
            assertThatThrownBy(() -> first.connectFrom(
                            "127.0.0.12", "replicator", LocalServers.REPLICATION_PASSWORD.value(), "disable"))
                    .hasMessageContaining("pg_hba.conf rejects");

            certify(first, ca, ca);
            certify(second, ca, ca);
            herd.join(2, 1);
            assertThat(first.query(ENCRYPTED_STANDBYS)).isEqualTo("1");
            assertThat(Files.getPosixFilePermissions(first.home().secrets().resolve("instance.pem")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));

            assertDone(second.server().detach());
            first.execute("CREATE TABLE lost (n int)");
            assertDone(first.server().kill());
            assertDone(second.server().promote(LocalServers.LIMIT));
            assertDone(second.server().converge());
            second.execute("CREATE TABLE kept (n int)", "CHECKPOINT");
            assertThat(first.server().compareWith(second.asUpstream())).isInstanceOf(Fit.Diverged.class);
            assertDone(first.server().rewindTo(second.asUpstream()));
            assertDone(first.server().startStandby(second.asUpstream()));
            herd.awaitStreaming(1, 2);
            assertThat(second.query(ENCRYPTED_STANDBYS)).isEqualTo("1");

            var sender = second.query("SELECT pid FROM pg_stat_replication");
            var renewed = certify(second, ca, ca);
            assertThat(second.query("SELECT pid FROM pg_stat_replication")).isEqualTo(sender);
            asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(loaded(second))
                            .contains(new TlsReport(Offer.ISSUED, true, false, renewed.trust(), "issuer")));

            second.server().handsOff(true);
            second.execute("ALTER SYSTEM SET ssl = off", "SELECT pg_reload_conf()");
            asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(loaded(second).map(TlsReport::offer)).contains(Offer.NONE));

            // Members need TLS, so an agent that may act undoes it.
            second.server().handsOff(false);
            asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(loaded(second).map(TlsReport::offer)).contains(Offer.ISSUED));
        }
    }

    private static Optional<TlsReport> loaded(Animal animal) {
        return animal.report().parameters().flatMap(ParameterReport::tls);
    }

    private static TlsConfig certify(Animal animal, CertificateAuthority issuer, CertificateAuthority trusted) {
        var before = animal.settings();
        var names = before.members().stream()
                .map(member -> member.address().value())
                .toList();
        var issued = issuer.issue(new Subject(before.instance().value(), names), Instant.now());
        var offers = new TreeMap<InstanceId, Offer>();
        before.members().stream().map(Member::instance).forEach(id -> offers.put(id, Offer.ISSUED));
        var tls = new TlsConfig(
                new TlsConfig.Certificate(issued.certificatePem(), issued.keyPem(), names, "issuer"),
                trusted.trustedPem(),
                TlsConfig.Mode.REQUIRED,
                offers,
                List.of());
        assertDone(animal.server().reconfigure(before.withTls(Optional.of(tls))));
        return tls;
    }
}
