package io.matriarch.orchestrator.prepare;

import static io.matriarch.orchestrator.prepare.Hosts.HOME;
import static io.matriarch.orchestrator.prepare.Hosts.LAYOUT;
import static io.matriarch.orchestrator.prepare.Hosts.bare;
import static io.matriarch.orchestrator.prepare.Hosts.declared;
import static io.matriarch.orchestrator.prepare.Hosts.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HostChecksTest {

    private static final HostSpec HOST = declared().getFirst();

    private static List<String> problems(SurveyedHost host) {
        return Hosts.problems(HostReport.of(LAYOUT, host, List.of(host)));
    }

    @Test
    void findsNothingOnAReadyHost() {
        assertThat(problems(ready(HOST))).isEmpty();
    }

    @Test
    void givesARemedyForEveryProblemOfABareHost() {
        var host = bare(HOST);

        assertThat(HostReport.of(LAYOUT, host, List.of(host)))
                .filteredOn(finding -> finding.severity() != Finding.Severity.OK)
                .allMatch(finding -> finding.remedy().isPresent())
                .extracting(Finding::check)
                .containsOnly("packages", "account", "directories", "unit", "sudo");
    }

    @Test
    void namesWhatListensOnAPort() {
        assertThat(problems(ready(
                        HOST,
                        "listener|0100007F:1538|105",
                        "debian-cluster|5432|15 main",
                        "listener|00000000000000000000000000000000:1539|0",
                        "process|5433|haproxy",
                        "listener|0100000A:094B|0")))
                .containsExactly(
                        "ERROR ports: port 5432 (pg_port) is in use by Debian's PostgreSQL cluster 15 main",
                        "ERROR ports: port 5433 (pg_services) is in use by haproxy",
                        "ERROR ports: port 2379 (etcd_port) is in use by another process");
    }

    @Test
    void acceptsTheListenersOfADeployedInstanceAndThoseOnOtherAddresses() {
        var deployed = "deployed|" + HOME + "|yes";

        assertThat(problems(ready(HOST, deployed, "listener|0100000A:1538|105", "listener|6300000A:1539|0")))
                .isEmpty();
        assertThat(problems(ready(HOST, deployed, "listener|0100000A:1538|0"))).hasSize(1);
    }

    @Test
    void warnsOfAStoppedClusterThatStartsAtBoot() {
        assertThat(problems(ready(HOST, "debian-cluster|5432|15 main")))
                .containsExactly(
                        "WARNING ports: Debian's PostgreSQL cluster 15 main starts at boot on port 5432 (pg_port)");
    }

    @Test
    void judgesFreeSpace() {
        assertThat(problems(ready(HOST, "disk|" + HOME + "|102400 1048576")))
                .containsExactly("ERROR disk: 100 MiB of 1.0 GiB free for " + HOME);
        assertThat(problems(ready(HOST, "disk|" + HOME + "|5242880 104857600")))
                .containsExactly("WARNING disk: 5.0 GiB of 100.0 GiB free for " + HOME);
    }

    @Test
    void needsJavaOnlyOnAnotherArchitecture() {
        assertThat(problems(ready(HOST, "host|architecture|aarch64")))
                .singleElement()
                .asString()
                .startsWith("ERROR architecture: the host is aarch64 and has no Java 25");
        assertThat(problems(ready(HOST, "host|architecture|aarch64", "host|java|/usr/lib/jvm/25")))
                .isEmpty();
    }

    @Test
    void findsWhatKeepsTheAgentFromStarting() {
        assertThat(problems(ready(
                        HOST,
                        "noexec|" + HOME + "|yes",
                        "account|shell|/usr/sbin/nologin",
                        "unit-active|matriarch-agent@pg-1.service|failed")))
                .extracting(problem -> problem.substring(0, problem.indexOf(':')))
                .containsExactly("ERROR architecture", "ERROR account", "WARNING unit");
    }

    @Test
    void warnsOfAMissingExtensionUnlessTheAgentMayInstallIt() {
        var host = declared("pg_extensions: [ postgis ]").getFirst();

        assertThat(problems(ready(host)))
                .containsExactly("WARNING extensions: not installed for PostgreSQL 15: postgis");
        assertThat(problems(ready(host, "extension|postgis 15|yes"))).isEmpty();
        assertThat(problems(ready(host, "sudo|apt-get update|yes"))).isEmpty();
    }

    @Test
    void doesNotMistakeASlowAnswerForAWrongClock() {
        var asked = Instant.EPOCH.plusSeconds(100);
        var answered = asked.plusSeconds(5);
        var behind = HostProbe.offset(asked, asked.minusMillis(2_500), answered);

        assertThat(HostProbe.offset(asked, asked.plusSeconds(4), answered)).isZero();
        assertThat(HostProbe.offset(asked, asked.plusSeconds(7), answered)).isEqualTo(Duration.ofSeconds(2));
        assertThat(problems(
                        new SurveyedHost(HOST, new HostFacts(ready(HOST).facts().answers(), behind))))
                .singleElement()
                .asString()
                .startsWith("WARNING clock: the clock is 2.5 s behind");
    }

    @Test
    void knowsWhichPgBackRestTheBackupsNeed() {
        var blocks = declared("pgbackrest_repo: { local: { block: y } }").getFirst();
        var sftp = declared(
                        "pgbackrest_repo: { local: { type: sftp, path: /b, sftp_host: h, sftp_host_user: u, sftp_private_key_file: /k } }")
                .getFirst();
        assertThat(problems(ready(HOST, "version|pgbackrest|pgBackRest 2.37")))
                .containsExactly("ERROR pgbackrest: pgBackRest 2.37 is too old: Matriarch needs 2.41 or later");
        assertThat(problems(ready(blocks, "version|pgbackrest|pgBackRest 2.45")))
                .singleElement()
                .asString()
                .startsWith("WARNING pgbackrest: block is ignored");
        assertThat(problems(ready(sftp, "version|pgbackrest|pgBackRest 2.45")))
                .singleElement()
                .asString()
                .contains("ERROR", "sftp_host needs 2.46");
        assertThat(problems(ready(sftp, "version|pgbackrest|pgBackRest 2.55.1")))
                .isEmpty();
    }

    @Test
    void warnsOfAPostgresqlAboveTheNewestTestedOne() {
        assertThat(problems(ready(HOST, "postgresql|19|/usr/lib/postgresql/19/bin")))
                .isEmpty();
        assertThat(problems(ready(HOST, "postgresql|20|/usr/lib/postgresql/20/bin")))
                .as("it is not chosen")
                .isEmpty();
        assertThat(problems(ready(
                        HOST, "postgresql|20|/usr/lib/postgresql/20/bin", "data-version|/var/lib/matriarch/pg-1|20")))
                .singleElement()
                .asString()
                .startsWith("WARNING postgresql: PostgreSQL 20 is newer than 19");
    }
}
