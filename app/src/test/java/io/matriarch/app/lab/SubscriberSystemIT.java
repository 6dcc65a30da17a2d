package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.lab.LabNetwork;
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

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxsub", "10.97.94"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-feed", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("agent");
        lab.close();
    }

    @Test
    void losesNoRowInTenFailoversByDefault() throws InterruptedException {
        build("");
        lab.await("the event", () -> site.run("events", site.name()).contains("ALTER SUBSCRIPTION \"Order feed\""));
        lab.await("a forecast without loss", () -> risk().contains("Data loss  none"));

        for (var round = 1; round <= 10; round++) {
            assertThat(rowsLost(this::loseHost)).as("in failover %d", round).isZero();
        }
        assertThat(rowsLost(this::killPostmaster))
                .as("after a kill of the postmaster")
                .isZero();
        assertThat(site.run("events", site.name())).contains("may have confirmed rows that no standby has");
    }

    @Test
    void namesTheRiskWhereThatIsTurnedOff() throws InterruptedException {
        build("pg_subscription_sync: false,");

        lab.await("the finding", () -> risk().contains("asynchronous-commit"));
        assertThat(risk()).contains("no upper bound", "ALTER SUBSCRIPTION \"Order feed\"");
        assertThat(rowsLost(this::loseHost)).isEqualTo(BATCH);
    }

    @Test
    void warnsOfASubscriptionThatFallsBehind() throws InterruptedException {
        build("");
        lab.await("the event", () -> site.run("events", site.name()).contains("ALTER SUBSCRIPTION"));

        site.sql(PUBLISHER, "alter system set synchronous_commit = off");
        site.sql(PUBLISHER, "select pg_reload_conf()");
        site.sql(
                PUBLISHER,
                "do 'begin for i in 1..400000 loop insert into orders default values; commit; end loop; end'");

        lab.await("the finding", () -> risk().contains("subscription-behind"));
    }

    private void build(String variables) throws InterruptedException {
        lab.build("", site.hosts());
        site.apply(site.group(
                "",
                "pg_role: replica",
                variables + " pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }"));
        subscribe();
    }

    private interface Failure {
        void of(int primary) throws InterruptedException;
    }

    private void loseHost(int primary) throws InterruptedException {
        lab.crash(primary);
        lab.await("the promotion", () -> !site.primaries().isEmpty());
        lab.boot(primary);
    }

    private void killPostmaster(int primary) throws InterruptedException {
        lab.shell(primary, "kill -KILL $(head -1 %s/data/postmaster.pid)".formatted(site.home(primary)));
        lab.await("a primary", () -> !site.primaries().isEmpty());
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

    /** The primary fails with a batch that it has applied, and that no standby has. */
    private int rowsLost(Failure failure) throws InterruptedException {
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
        failure.of(old);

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
