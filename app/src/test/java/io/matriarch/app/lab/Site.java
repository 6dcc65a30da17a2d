package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** The cluster of one site, on three consecutive hosts of a lab. */
record Site(AdoptionLab lab, String name, int firstHost) {

    static final String DELAY_EACH_WAY_MS = "10";

    /** Moves those namespaces to a second switch, 20 ms of round trip away. */
    static void moveAway(AdoptionLab lab, LabNetwork net, String... namespaces) {
        var script = """
                ip link add br1 type bridge; ip link set br1 up
                for side in 0 1; do ip tuntap add wan$side mode tap; ip link set wan$side master br$side up; done
                for cable in %s; do ip link set v-$cable master br1; done""".formatted(String.join(" ", namespaces));
        Programs.output(List.of("ip", "netns", "exec", net.switchName(), "sh", "-ec", script));
        lab.start(
                "wirefilter",
                List.of(
                        "ip",
                        "netns",
                        "exec",
                        net.switchName(),
                        // dpipe fails as the leader of a session, and its pipes can deadlock with a longer queue.
                        "sh",
                        "-c",
                        "dpipe vde_plug tap://wan0 = wirefilter -d %s -c 500K = vde_plug tap://wan1; exit"
                                .formatted(DELAY_EACH_WAY_MS)));
    }

    List<Integer> hosts() {
        return List.of(firstHost, firstHost + 1, firstHost + 2);
    }

    String address() {
        return lab.address(firstHost);
    }

    String addresses() {
        return hosts().stream().map(lab::address).collect(Collectors.joining(","));
    }

    /** Its group in an inventory, with more keys for the first host, the third and the cluster. It declares transaction pooling. */
    String group(String first, String third, String vars) {
        return """
                    %1$s:
                      hosts:
                        %2$s: { pg_seq: 1, pg_role: primary, %5$s }
                        %3$s: { pg_seq: 2, pg_role: replica }
                        %4$s: { pg_seq: 3, %6$s }
                      vars: { pg_cluster: %1$s, pg_users: [ { name: app, password: app-secret } ], pg_exporter_enabled: false,
                              pgbouncer_poolmode: transaction, %7$s }
                """.formatted(
                        name, address(), lab.address(firstHost + 1), lab.address(firstHost + 2), first, third, vars);
    }

    String apply(String groups) {
        lab.files().write(lab.files().inventory(), "all:\n  children:\n" + groups);
        return run("apply", lab.files().inventory().toString());
    }

    /** The output of a command that has to succeed. */
    String run(String... arguments) {
        var run = lab.matriarch(arguments);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    Path home(int host) {
        return lab.files().node(new ClusterName(name).instance(host - firstHost + 1));
    }

    String sql(int host, String sql) {
        return lab.ask(host, home(host).resolve("sockets"), sql).strip();
    }

    /** As the user app, through the first host. */
    Connection connect(int port, String parameters) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/postgres?%s".formatted(address(), port, parameters), "app", "app-secret");
    }

    /** What the PgBouncer of the first host has logged at its start, such as 1.24. */
    String poolerVersion() {
        return AdoptionLab.read(home(firstHost).resolve("pgbouncer/pgbouncer.log"))
                .replaceAll("(?s).*PgBouncer (\\d+\\.\\d+).*", "$1");
    }

    List<Integer> where(String condition) {
        return hosts().stream()
                .filter(host -> sql(host, "select " + condition).equals("t"))
                .toList();
    }

    /** Until each standby could take over. */
    void awaitStandbys() throws InterruptedException {
        lab.await(
                "the standbys of " + name,
                () -> lab.cluster(name).rows().stream()
                                .filter(row -> row.state().equals("streaming"))
                                .count()
                        == 2);
    }

    List<Integer> primaries() {
        return where("not pg_is_in_recovery()");
    }

    String sql(String sql) {
        return sql(primaries().getFirst(), sql);
    }

    /** Until a new commit on {@code writable} is visible on every member here. */
    void awaitFollowing(Site writable) throws InterruptedException {
        var position = writable.sql("select pg_current_wal_lsn()");
        var id = writable.sql("insert into writes values ('mark ' || '%s') returning client".formatted(position));
        lab.await(
                name + " to follow",
                () -> where("exists (select from writes where client = '%s')".formatted(id))
                        .equals(hosts()));
        assertThat(primaries()).isEmpty();
    }

    /** A clone is another directory. */
    List<String> dataDirectories() {
        return hosts().stream()
                .map(host -> Programs.output(List.of(
                        "stat", "-c", "%i %w", home(host).resolve("data/base").toString())))
                .toList();
    }

    /** Drops every packet between its hosts and those of the other site, or ends that. */
    void cutOff(LabNetwork net, Site other, boolean cut) {
        for (var host : hosts()) {
            Namespaces.filter(net.node(host), cut, List.of("INPUT", "-s", other.addresses(), "-j", "DROP"));
            Namespaces.filter(net.node(host), cut, List.of("OUTPUT", "-d", other.addresses(), "-j", "DROP"));
        }
    }

    /** Clients of port 5433: some that stay connected, and one that logs in for each write. */
    List<Pgbench> writers(String label, int sessions) throws InterruptedException {
        var host = lab.address(firstHost + 1);
        lab.await(
                "port 5433 of " + host,
                () -> lab.shell(
                                firstHost,
                                "PGPASSWORD=app-secret %s/psql -h %s -p 5433 -U app postgres -XAtc 'select pg_is_in_recovery()' || true"
                                        .formatted(AdoptionLab.BIN, host))
                        .strip()
                        .equals("f"));
        return List.of(
                new Pgbench(lab, label + "-session", host, 5433, false, sessions),
                new Pgbench(lab, label + "-logins", host, 5433, true));
    }

    /** Stops them. None has seen an error, and this site has each of their commits once. */
    void hasEveryCommitOf(List<Pgbench> writers) throws InterruptedException {
        for (var writer : writers) {
            var result = writer.stop();
            System.out.printf("%s: %d commits, longest gap %s%n", writer.name(), result.commits(), result.longestGap());
            assertThat(result.failed()).as(result.output()).isFalse();
            // pgbench does not log the transaction in which it is stopped.
            assertThat(Integer.parseInt(
                            sql("select count(*) from writes where client = '%s'".formatted(writer.name()))))
                    .isBetween(result.commits(), result.commits() + writer.clients());
        }
    }
}
