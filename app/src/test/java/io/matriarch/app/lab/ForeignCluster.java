package io.matriarch.app.lab;

import static io.matriarch.app.lab.AdoptionLab.BIN;
import static io.matriarch.app.lab.AdoptionLab.HOSTS;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;

/** A cluster in the lab that Matriarch has not built. Host 1 is its first primary; the role {@code app} has an md5 password and may write. */
record ForeignCluster(AdoptionLab lab, String name) {

    /** Everything of that host. */
    Path directory(int host) {
        return lab.files().nodes().resolve("%s.host%d".formatted(name, host));
    }

    /** Where Debian keeps the configuration files. */
    Path etc(int host) {
        return directory(host).resolve("etc");
    }

    String ask(int host, String sql) {
        return lab.ask(host, directory(host), sql);
    }

    boolean isPrimary(int host) {
        return ask(host, "select pg_is_in_recovery()").equals("f");
    }

    int primary() {
        return HOSTS.stream().filter(this::isPrimary).findFirst().orElseThrow();
    }

    /** Waits for a primary with so many streaming standbys, and returns it. */
    int awaitPrimary(int standbys) throws InterruptedException {
        var query =
                "select count(*) from pg_stat_replication where state = 'streaming' and application_name <> 'pg_basebackup' and not pg_is_in_recovery()";
        lab.await(
                "a primary with %d standbys".formatted(standbys),
                () -> HOSTS.stream().anyMatch(host -> ask(host, query).equals(Integer.toString(standbys))));
        return primary();
    }

    /**
     * @param debian whether it is laid out as by Debian's packages: configuration outside the data directory, peer authentication. Otherwise
     *     the superuser needs its password
     */
    void startPatroni(IntFunction<String> memberName, boolean debian, boolean synchronous) throws InterruptedException {
        for (var host : HOSTS) {
            lab.shell(
                    host,
                    "mkdir -p %s; cd %1$s; echo \"work_mem = '7MB'\" >postgresql.conf; echo auto >start.conf; : >pg_ident.conf"
                            .formatted(etc(host)));
            var file = directory(host).resolve("patroni.yml");
            lab.files().write(file, patroniConfiguration(host, memberName.apply(host), debian, synchronous));
            lab.start("%s-patroni%d".formatted(name, host), lab.on(host, "/usr/bin/patroni", file.toString()));
            if (host == 1) {
                lab.await(
                        "Patroni's first primary",
                        () -> AdoptionLab.read(lab.files().log(name + "-patroni1"))
                                .contains("the leader with the lock"));
            }
        }
        awaitPrimary(2);
        lab.await(
                "Patroni's members",
                () -> HOSTS.stream()
                        .skip(1)
                        .allMatch(host -> AdoptionLab.read(lab.files().log(name + "-patroni" + host))
                                .contains("no action. I am")));
        if (debian) {
            HOSTS.forEach(host -> lab.shell(
                    host, "cd %s/data; rm -f postgresql.conf pg_hba.conf pg_ident.conf".formatted(directory(host))));
        }
        createApplication();
    }

    private String patroniConfiguration(int host, String member, boolean debian, boolean synchronous) {
        return """
                scope: %1$s
                namespace: /postgresql-common/
                name: %2$s
                restapi: { listen: "%3$s:8008", connect_address: "%3$s:8008" }
                etcd3: { hosts: [ "%4$s" ] }
                tags: { clonefrom: false, rack: r%10$d }
                bootstrap:
                  initdb: [ { encoding: UTF8 }, { locale: C }, no-sync ]
                  dcs:
                    ttl: 15
                    loop_wait: 2
                    retry_timeout: 6
                    synchronous_mode: %5$s
                    synchronous_mode_strict: %5$s
                    master_start_timeout: 100
                    postgresql:
                      use_pg_rewind: true
                      parameters: { max_connections: 43, shared_buffers: 32MB, log_min_duration_statement: 1234, archive_mode: "on", archive_command: /bin/true }
                      pg_hba:
                        - local all all %6$s
                        - host replication repl %7$s md5
                        - host replication repl 127.0.0.1/32 md5
                        - host all all %7$s md5
                    ignore_slots: [ { name: archiver } ]
                postgresql:
                  listen: "*:5432"
                  connect_address: "%3$s:5432"
                  use_unix_socket: true
                  data_dir: %8$s/data
                  bin_dir: %11$s
                  pgpass: %8$s/pgpass
                  %9$s
                  callbacks: { on_role_change: /bin/true }
                  authentication:
                    replication: { username: repl, password: "re:pl's secret" }
                    superuser: { username: postgres, password: super-secret }
                  parameters: { unix_socket_directories: %8$s, log_min_duration_statement: 4321 }
                """.formatted(
                        name,
                        member,
                        lab.address(host),
                        lab.etcd(),
                        synchronous,
                        debian ? "peer" : "md5",
                        lab.network(),
                        directory(host),
                        debian ? "config_dir: " + etc(host) : "",
                        host,
                        lab.patroniBin());
    }

    /** Hosts 1 and 2, set up as PostgreSQL's manual describes it, with the standby synchronous. */
    void startPlain() throws InterruptedException {
        lab.shell(1, """
                mkdir -p %1$s; cd %1$s; %2$s/initdb -N -k -A trust --locale=C -E UTF8 -D data
                echo "host all,replication all %3$s md5" >>data/pg_hba.conf
                printf '%%s\\n' "listen_addresses = '*'" "shared_buffers = 32MB" "work_mem = 7MB" "unix_socket_directories = '%1$s'" >>data/postgresql.conf
                %2$s/pg_ctl -D data -l server.log start
                """.formatted(directory(1), BIN, lab.network()));
        ask(1, "create role streamer replication login password 'stream secret'");
        createApplication();
        lab.shell(2, """
                mkdir -p %1$s; cd %1$s
                %2$s/pg_basebackup -d "host=%3$s user=streamer password='stream secret' application_name=second" -D data -R -C -S old_slot -c fast -N
                echo "unix_socket_directories = '%1$s'" >>data/postgresql.conf
                %2$s/pg_ctl -D data -l server.log start
                """.formatted(directory(2), BIN, lab.address(1)));
        ask(1, "alter system set synchronous_standby_names = 'second'");
        ask(1, "select pg_reload_conf()");
        awaitPrimary(1);
    }

    private void createApplication() {
        ask(1, """
                set password_encryption = md5; create role app login password 'app-secret';
                create role dbuser_monitor login password 'monitor-secret';
                create table writes (client text); grant all on writes to app""");
        ask(1, "select pg_create_physical_replication_slot('archiver', true)");
    }

    /** What must be the same after an adoption: start time, passwords, and every setting but those that failover depends on. */
    List<String> fingerprint(List<Integer> hosts) {
        return hosts.stream()
                .flatMap(host -> ask(host, """
                        select pg_postmaster_start_time()::text union all
                        select concat(rolname, rolpassword) from pg_authid where rolname in ('app', 'dbuser_monitor', 'postgres') union all
                        select name || ' = ' || setting || case when pending_restart then ' (pending)' else '' end from pg_settings
                        where name not in ('primary_conninfo', 'primary_slot_name', 'synchronous_standby_names', 'restart_after_crash',
                            'wal_receiver_status_interval', 'wal_retrieve_retry_interval', 'wal_init_zero')""").lines().map(line -> host + ": " + line))
                .toList();
    }
}
