package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two sites that share no journal, etcd or CA. They share a backup repository. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class TwoInstallationsSystemIT {

    private static final String STREAMS_FROM_OTHER_SITE = "current_setting('primary_conninfo') like '%matriarch-site%'";

    private final LabNetwork net = new LabNetwork("mxti", "10.97.53");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site east = new Site(lab, "pg-east", 1);
    private final Site west = new Site(lab.neighbor(), "pg-west", 4);

    @AfterEach
    void removeLab() {
        for (var site : List.of(west, east)) {
            System.out.println(site.lab().log());
            site.lab().printLogs("pg-");
            site.lab().close();
        }
    }

    @Test
    void switchByTokenAndSurviveTheLossOfASite() throws Exception {
        lab.build("", east.hosts());
        west.lab().build("", west.hosts());
        apply(east, west, "");
        apply(west, east, "pg_upstream: " + east.address());
        assertThat(east.sql("create table writes (client text); grant all on writes to app"))
                .isEmpty();
        var directories = List.of(east.dataDirectories(), west.dataDirectories());

        var writers = Stream.concat(east.writers("east", 1).stream(), west.writers("west", 1).stream())
                .toList();
        refuseAToken();
        lab.await(
                "the warning about the generated passwords",
                () -> lab.matriarch("site", "demote", east.name(), "--dry-run")
                        .output()
                        .contains("different passwords for dbuser_monitor"));
        west.run("site", "promote", west.name(), "--token", demote(east));
        east.awaitFollowing(west);
        switchBackAsPatronictlDoes();
        east.hasEveryCommitOf(writers);

        failOverAtBothSites();
        disconnectBeyondTheSlot();
        loseTheWritableSite();
        assertThat(List.of(east.dataDirectories(), west.dataDirectories())).isEqualTo(directories);
    }

    private void refuseAToken() throws InterruptedException {
        Thread.startVirtualThread(() -> east.sql("""
                do $$ begin
                  for i in 1..100 loop begin insert into writes values ('subtransaction'); exception when others then raise; end; end loop;
                  perform pg_sleep(120);
                end $$"""));
        lab.await(
                "overflowed subtransactions",
                () -> !east.where("exists (select from pg_stat_activity where wait_event = 'PgSleep')")
                        .isEmpty());
        var token = demote(east);
        assertThat(lab.matriarch("abort", east.name()).exitCode()).isNotZero();
        assertThat(east.primaries()).isEmpty();
        west.run("site", "refuse", west.name(), "--token", token);
        assertThat(west.lab()
                        .matriarch("site", "promote", west.name(), "--token", token)
                        .output())
                .contains("was used or refused");
        lab.await("writes at the issuer", () -> !east.primaries().isEmpty());
        west.awaitFollowing(east);
        assertThat(east.primaries()).containsExactly(1);
    }

    private String demote(Site site) throws InterruptedException {
        awaitReady(site);
        return site.run("site", "demote", site.name())
                .lines()
                .filter(line -> line.startsWith("site1:"))
                .findFirst()
                .orElseThrow();
    }

    private void awaitReady(Site site) throws InterruptedException {
        lab.await(
                "the checks to pass",
                () -> site.lab()
                                .matriarch("site", "demote", site.name(), "--dry-run")
                                .exitCode()
                        == 0);
    }

    /** The requests of demote-cluster and promote-cluster, and the member keys for which they wait. */
    private void switchBackAsPatronictlDoes() throws InterruptedException {
        awaitReady(west);
        patch(west, "{\"host\": \"%s\", \"port\": 5432}".formatted(east.address()), "standby_leader");
        patch(east, "null", "primary");
        west.awaitFollowing(east);
    }

    private void patch(Site site, String standbyCluster, String role) throws InterruptedException {
        Programs.output(List.of(
                "curl",
                "-sS",
                "--fail-with-body",
                "--noproxy",
                "*",
                "-u",
                "postgres:rest-secret",
                "-X",
                "PATCH",
                "-H",
                "Content-Type: application/json",
                "-d",
                "{\"standby_cluster\": %s}".formatted(standbyCluster),
                "http://%s:8008/config".formatted(site.address())));
        lab.await("the role " + role, () -> {
            var member = Programs.output(List.of(
                    "etcdctl",
                    "--endpoints",
                    site.lab().etcd(),
                    "get",
                    "/pg/%1$s/members/%1$s-1".formatted(site.name())));
            return member.contains("\"role\":\"%s\"".formatted(role)) && member.contains("\"state\":\"running\"");
        });
    }

    private void failOverAtBothSites() throws InterruptedException {
        awaitReady(east);
        lab.crash(1);
        lab.crash(4);
        lab.await(
                "new leaders",
                () -> !east.primaries().isEmpty()
                        && !west.where(STREAMS_FROM_OTHER_SITE).isEmpty());
        lab.boot(1);
        west.lab().boot(4);
        west.awaitFollowing(east);
    }

    private void disconnectBeyondTheSlot() throws InterruptedException {
        lab.await(
                "the slot to follow the other site",
                () -> east.sql(
                                "select restart_lsn >= redo_lsn from pg_replication_slots, pg_control_checkpoint() where slot_name = 'matriarch_site'")
                        .equals("t"));
        var needed = "select count(*) from pg_ls_waldir() where name = '%s'"
                .formatted(east.sql("select pg_walfile_name(pg_current_wal_lsn())"));
        west.cutOff(net, east, true);
        lab.await(
                "the end of the stream",
                () -> east.sql("select count(*) from pg_replication_slots where temporary")
                        .equals("0"));
        for (var segment = 0; segment < 4; segment++) {
            nextSegment();
        }
        assertThat(east.sql(needed)).as("retained by the slot").isEqualTo("1");
        lab.await("the slot's limit", () -> {
            nextSegment();
            return east.sql(needed).equals("0");
        });
        west.cutOff(net, east, false);
        west.awaitFollowing(east);
    }

    private void nextSegment() {
        east.sql("insert into writes values ('filler'); select pg_switch_wal(), pg_sleep(1); checkpoint");
    }

    private void loseTheWritableSite() throws InterruptedException {
        assertThat(west.lab()
                        .matriarch("site", "promote", west.name(), "--force")
                        .output())
                .contains("still accepts writes");
        west.cutOff(net, east, true);
        assertThat(east.sql("insert into writes values ('only in the east')")).isEmpty();
        lab.orchestrator().kill();
        east.hosts().forEach(lab::crash);
        assertThat(west.run("site", "promote", west.name(), "--force"))
                .contains("all that pg-east has committed after");
        assertThat(west.sql("insert into writes values ('after the disaster')")).isEmpty();

        west.cutOff(net, east, false);
        var starts = startsAsPrimary();
        for (var host : east.hosts()) {
            lab.boot(host);
        }
        lab.orchestrator().start();
        lab.await(
                "reads at the fenced site",
                () -> !east.where("exists (select from writes where client = 'only in the east')")
                        .isEmpty());
        assertThat(apply(west, east, "pg_upstream: " + east.address())).contains("stays the writable site");
        assertThat(east.run("site", "rejoin", east.name()))
                .contains("rewinding")
                .doesNotContain("failover from");
        east.awaitFollowing(west);

        assertThat(startsAsPrimary()).isPositive().isEqualTo(starts);
        assertThat(east.where("exists (select from writes where client = 'only in the east')"))
                .isEmpty();
        assertThat(lab.files().contents())
                .anyMatch(file -> file.toString().contains("/quarantine/")
                        && Files.isRegularFile(file)
                        && AdoptionLab.read(file).contains("only in the east"));
        east.run("site", "status");
        assertThat(east.run("sla", east.name())).contains("site switch");
        lab.await(
                "a backup of the promoted site",
                () -> west.lab().log().matches("(?s).*without a token.*backup of pg-west-. completed.*"));
    }

    private long startsAsPrimary() {
        return lab.files().contents().stream()
                .filter(file -> file.toString().matches(".*/postgres[^/]*\\.log"))
                .flatMap(file -> AdoptionLab.read(file).lines())
                .filter(line -> line.contains("ready to accept connections"))
                .count();
    }

    private String apply(Site site, Site other, String upstream) {
        return site.apply(site.group(upstream, "pg_role: replica", """
                pg_rpo: 0, pg_site_peer: %s, pg_site_hosts: '%s', pg_upstream_sslmode: require, patroni_password: rest-secret, \
                pg_dbsu_password: super-secret, pg_replication_password: stream-secret, pgbackrest_repo: { local: { path: %s/repository } }, \
                pg_parameters: { shared_buffers: 32MB, wal_keep_size: 32MB, max_slot_wal_keep_size: 192MB }""".formatted(
                        other.name(), other.addresses(), lab.files().nodes())));
    }
}
