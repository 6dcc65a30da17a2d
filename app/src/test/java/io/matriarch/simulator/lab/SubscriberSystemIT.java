package io.matriarch.simulator.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster in quorum mode that subscribes to a table of another server. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class SubscriberSystemIT {

    private static final int PUBLISHER = 4;
    private static final int BATCH = 1000;
    private static final String COUNT = "select count(*) from orders";

    private final AdoptionLab lab = new AdoptionLab(new Net("mxsub", "10.97.94"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-feed", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("agent");
        lab.close();
    }

    @Test
    void losesNoRowInTenFailoversAfterTheStatementThatRiskGives() throws InterruptedException {
        lab.build("", site.hosts());
        site.apply(site.group(
                "",
                "pg_role: replica",
                "pg_rpo: 0, pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }"));
        subscribe();
        lab.await("the finding", () -> risk().contains("asynchronous-commit"));
        var warning = risk();
        assertThat(warning).contains("no upper bound");
        assertThat(rowsLostInAFailover()).as("with PostgreSQL's default").isEqualTo(BATCH);

        var remedy = warning.substring(warning.indexOf("ALTER SUBSCRIPTION"))
                .lines()
                .findFirst()
                .orElseThrow();
        assertThat(site.sql(remedy)).isEmpty();
        lab.await("a forecast without loss", () -> risk().contains("Data loss  none"));

        for (var round = 1; round <= 10; round++) {
            assertThat(rowsLostInAFailover()).as("in failover %d", round).isZero();
        }
    }

    private String risk() {
        return site.run("risk", site.name());
    }

    private void subscribe() {
        lab.addHost(PUBLISHER);
        lab.shell(
                PUBLISHER, """
                mkdir -p %1$s/sockets; cd %1$s; %2$s/initdb -N -A trust --locale=C -E UTF8 -D data
                echo "host all all %3$s trust" >>data/pg_hba.conf
                %2$s/pg_ctl -D data -l server.log -o "-h %4$s -k %1$s/sockets -c wal_level=logical" start
                """.formatted(site.home(PUBLISHER), AdoptionLab.BIN, lab.network(), lab.address(PUBLISHER)));
        var table = "create table orders (id serial primary key)";
        assertThat(site.sql(PUBLISHER, table + "; create publication feed for table orders"))
                .isEmpty();
        assertThat(site.sql(table)).isEmpty();
        assertThat(site.sql(
                        "create subscription \"Order feed\" connection 'host=%s user=postgres' publication feed with (slot_name = feed, copy_data = false)"
                                .formatted(lab.address(PUBLISHER))))
                .contains("created replication slot");
    }

    /** The primary's host is lost with a batch that it has applied, and that no standby has. */
    private int rowsLostInAFailover() throws InterruptedException {
        site.awaitStandbys();
        int old = site.primaries().getFirst();
        lab.await(
                "two synchronous standbys",
                () -> holds(old, "count(*) = 2 from pg_stat_replication where sync_state = 'quorum'"));
        var before = missingRows();

        lab.shell(old, "kill -STOP " + site.sql(old, "select string_agg(pid::text, ' ') from pg_stat_replication"));
        var beforeCommit = site.sql(
                PUBLISHER,
                "insert into orders select from generate_series(1, %d); select pg_current_wal_insert_lsn()"
                        .formatted(BATCH));
        lab.await(
                "the worker to confirm the batch, or to wait for a standby",
                () -> holds(PUBLISHER, "confirmed_flush_lsn > '%s' from pg_replication_slots".formatted(beforeCommit))
                        || holds(
                                old,
                                "wait_event = 'SyncRep' from pg_stat_activity join pg_stat_subscription using (pid)"));
        lab.crash(old);
        lab.await("the promotion", () -> !site.primaries().isEmpty());
        lab.boot(old);

        return missingRows() - before;
    }

    /** Once a further row has reached every member. */
    private int missingRows() throws InterruptedException {
        var id = site.sql(PUBLISHER, "insert into orders default values returning id");
        lab.await(
                "row " + id,
                () -> site.hosts().stream().allMatch(host -> holds(host, "true from orders where id = " + id)));
        return Integer.parseInt(site.sql(PUBLISHER, COUNT)) - Integer.parseInt(site.sql(COUNT));
    }

    private boolean holds(int host, String condition) {
        return site.sql(host, "select " + condition).equals("t");
    }
}
