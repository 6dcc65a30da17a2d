package io.matriarch.orchestrator.prepare;

import static io.matriarch.orchestrator.prepare.Hosts.HOME;
import static io.matriarch.orchestrator.prepare.Hosts.KEY;
import static io.matriarch.orchestrator.prepare.Hosts.LAYOUT;
import static io.matriarch.orchestrator.prepare.Hosts.bare;
import static io.matriarch.orchestrator.prepare.Hosts.declared;
import static io.matriarch.orchestrator.prepare.Hosts.problems;
import static io.matriarch.orchestrator.prepare.Hosts.ready;
import static io.matriarch.orchestrator.prepare.Hosts.steps;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.survey.HostPlan;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostPlannerTest {

    private static HostPlan plan(SurveyedHost... hosts) {
        return new HostPlanner(LAYOUT, List.of(hosts)).plan(hosts[0], KEY);
    }

    @Test
    void takesABareHostToReady() {
        var plan = plan(bare(declared("pg_version: 15").getFirst()));

        assertThat(steps(plan))
                .containsExactly(
                        "install postgresql-15, haproxy, pgbouncer, pgbackrest, prometheus-postgres-exporter;"
                                + " mask haproxy.service, pgbouncer.service, prometheus-postgres-exporter.service",
                        "create the account postgres",
                        "authorize the orchestrator's SSH key for postgres",
                        "create /var/lib/matriarch, owned by postgres",
                        "write /etc/systemd/system/matriarch-agent@.service",
                        "write /etc/sudoers.d/matriarch-agent-pg-1",
                        "write /etc/systemd/system/matriarch-shutdown@.service",
                        "enable matriarch-agent@pg-1.service");
        assertThat(plan.findings()).isEmpty();
    }

    @Test
    void plansNothingForAReadyHost() {
        assertThat(plan(ready(declared().getFirst()))).isEqualTo(HostPlan.NOTHING);
    }

    @Test
    void installsOnlyTheSidecarsInUseAndMasksOnlyWhatItInstalls() {
        var host = declared("pg_exporter_enabled: false", "pgbackrest_enabled: false")
                .getFirst();

        assertThat(steps(plan(bare(host, "program|haproxy|yes"))))
                .first()
                .isEqualTo("install postgresql, pgbouncer; mask pgbouncer.service");
    }

    @Test
    void givesANewHostTheVersionOfTheOthers() {
        var hosts = declared();

        assertThat(plan(bare(hosts.get(0)), ready(hosts.get(1))).packages()).contains("postgresql-15");
    }

    @Test
    void neverChoosesAnUntestedVersion() {
        var installed = "postgresql|20|/usr/lib/postgresql/20/bin";

        assertThat(plan(bare(declared().getFirst(), installed)).packages()).contains("postgresql");
        assertThat(plan(bare(declared("pg_version: 20").getFirst(), installed)).packages())
                .noneMatch(name -> name.startsWith("postgresql"));
    }

    @Test
    void prefersTheVersionOfExistingDataToTheDeclaredOne() {
        var hosts = declared("pg_version: 17");

        assertThat(plan(bare(hosts.get(0)), ready(hosts.get(1), "data-version|/var/lib/matriarch/pg-2|15"))
                        .packages())
                .contains("postgresql-15")
                .doesNotContain("postgresql-17");
    }

    @Test
    void cannotFillAConfiguredBinDirectory() {
        var layout = new NodeLayout(
                "postgres", "/var/lib/matriarch", Optional.of("/opt/pg/bin"), Optional.empty(), "x86_64");
        var host = bare(declared("pg_version: 15").getFirst());

        assertThat(problems(new HostPlanner(layout, List.of(host)).plan(host).findings()))
                .containsExactly("ERROR packages: /opt/pg/bin has no programs of PostgreSQL 15");
    }

    @Test
    void keepsTheOwnerOfAnExistingBaseDirectory() {
        assertThat(steps(plan(bare(declared().getFirst(), "exists|/var/lib/matriarch|yes"))))
                .contains("create /var/lib/matriarch/pg-1, owned by postgres")
                .doesNotContain("create /var/lib/matriarch, owned by postgres");
    }

    @Test
    void createsParentsFirstAndTakesOverAnEmptyMountPoint() {
        var host = declared("pg_data: /pg/main/data", "pg_wal_dir: /pg").getFirst();

        assertThat(steps(plan(ready(host, "exists|/pg|yes", "empty|/pg|yes"))))
                .containsExactly("create /pg, owned by postgres", "create /pg/main/data, owned by postgres");
    }

    @Test
    void leavesAnOccupiedDataDirectoryAlone() {
        var host = declared("pg_data: /pg/data").getFirst();
        var plan = plan(ready(host, "exists|/pg/data|yes"));

        assertThat(plan.steps()).isEmpty();
        assertThat(problems(plan.findings()))
                .singleElement()
                .asString()
                .startsWith("WARNING directories: pg_data /pg/data is not empty");
        assertThat(plan(ready(host, "exists|/pg/data|yes", "deployed|" + HOME + "|yes")))
                .isEqualTo(HostPlan.NOTHING);
    }

    @Test
    void refusesAnOccupiedDirectoryOfAnotherUser() {
        var plan = plan(ready(declared("pg_wal_dir: /srv").getFirst(), "exists|/srv|yes"));

        assertThat(plan.steps()).isEmpty();
        assertThat(problems(plan.findings()))
                .containsExactly("ERROR directories: /srv is not empty and postgres cannot write to it");
    }

    @Test
    void allowsSudoOnlyForTheDeclaredVirtualIp() {
        var host =
                declared("pg_vip_enabled: true", "pg_vip_address: 10.0.0.9/24").getFirst();

        assertThat(plan(ready(host)).steps())
                .singleElement()
                .satisfies(step -> assertThat(step.arguments().getLast())
                        .isEqualTo("Cmnd_Alias MATRIARCH_VIP_PG_1 = /usr/sbin/ip address replace 10.0.0.9/24 dev *\n"
                                + "Defaults!MATRIARCH_VIP_PG_1 !syslog, !pam_session\n"
                                + "Defaults:postgres !fqdn\n"
                                + "postgres ALL=(root) NOPASSWD: /usr/sbin/ip -o address show *,"
                                + " MATRIARCH_VIP_PG_1, /usr/sbin/ip address del 10.0.0.9/24 dev *,"
                                + " /usr/bin/arping -U -c 2 -w 2 -I * 10.0.0.9\n"));
        assertThat(plan(ready(host, "sudo|ip address del 10.0.0.9/24 dev eth0|yes")))
                .isEqualTo(HostPlan.NOTHING);
    }

    @ParameterizedTest
    @CsvSource({"0.2.5, false", "0.2.12, false", "0.2.8-1ubuntu5, false", "0.2.13, true", "0.2.100, true", "1.0.0, true"
    })
    void refusesAVirtualIpUnderASudoRsWithoutWildcards(String version, boolean hasWildcards) {
        var host =
                declared("pg_vip_enabled: true", "pg_vip_address: 10.0.0.9/24").getFirst();
        var sudo = "host|sudo-rs|" + version;

        var plan = plan(ready(host, sudo));

        assertThat(steps(plan))
                .isEqualTo(hasWildcards ? List.of("write /etc/sudoers.d/matriarch-vip-pg-1") : List.of());
        assertThat(problems(plan.findings()))
                .hasSize(hasWildcards ? 0 : 1)
                .allMatch(problem -> problem.startsWith("ERROR sudo: sudo-rs %s has no wildcards".formatted(version)));
        assertThat(plan(ready(host, sudo, "sudo|ip address del 10.0.0.9/24 dev eth0|yes")))
                .isEqualTo(HostPlan.NOTHING);
        assertThat(plan(ready(declared().getFirst(), sudo))).isEqualTo(HostPlan.NOTHING);
    }

    @ParameterizedTest
    @CsvSource({
        "matriarch.service, true",
        "matriarch-etcd.service, true",
        "matriarch-agent@pg-1.service, true",
        "matriarchy.service, false"
    })
    void holdsNeedrestartOffEveryUnitOfMatriarch(String unit, boolean isHeldOff) {
        var pattern = HostTools.NEEDRESTART.text().replaceFirst("(?s).*\\{qr\\((.*)\\)} = 0;.*", "$1");

        assertThat(Pattern.compile(pattern).matcher(unit).find()).isEqualTo(isHeldOff);
    }

    @Test
    void asksSudoAboutARuleThatItCannotRead() {
        var host = declared().getFirst();
        var unreadable = "checksum|/etc/sudoers.d/matriarch-agent-pg-1|unreadable";

        assertThat(steps(plan(ready(host, unreadable)))).containsExactly("write /etc/sudoers.d/matriarch-agent-pg-1");
        assertThat(plan(ready(host, unreadable, "sudo|/usr/bin/systemctl start matriarch-agent@pg-1.service|yes")))
                .isEqualTo(HostPlan.NOTHING);
    }

    @Test
    void refusesToInstallWithoutAptAndWritesNoUnitWithoutSystemd() {
        var host = Hosts.with(declared().getFirst(), List.of("host|architecture|x86_64"));
        var plan = PreparePlan.of(LAYOUT, KEY, List.of(host), List.of(), Set.of(), List.of())
                .getFirst()
                .plan();

        assertThat(steps(plan)).noneMatch(step -> step.contains("matriarch-agent"));
        assertThat(problems(plan.findings()))
                .hasSize(2)
                .anyMatch(problem -> problem.startsWith("WARNING unit: the host does not run systemd"))
                .anyMatch(problem -> problem.startsWith("ERROR packages: the host has no apt-get"));
    }
}
