package io.matriarch.app.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An inventory of host names, which only the orchestrator's /etc/hosts knows, and only until the cluster is built. */
final class HostNamesSystemIT {

    private static final String INVENTORY = """
        all:
          children:
            etcd: { hosts: { db1.test: {} } }
            pg:
              hosts:
                db1.test: { pg_seq: 1, pg_role: primary }
                db2.test: { pg_seq: 2, pg_role: replica }
              vars:
                pg_cluster: pg
                pg_users: [ { name: app, password: secret, login: true } ]
                pg_databases: [ { name: app, owner: app } ]
                pg_hba_rules: [ { addr: client.test, db: postgres, auth: deny } ]
        """;
    private static final String HEALTHY =
            "timeout 180 sh -c 'until sudo matriarch list | grep -q streaming; do sleep 1; done'\n";
    private static final String EPOCH = "sudo matriarch list --output json | grep -o '\"epoch\" *: *[0-9]*' | sort -u";
    private static final String PSQL =
            "psql -Atc 'SELECT pg_is_in_recovery()' 'host=db2.test hostaddr=10.213.30.12 user=app password=secret sslmode=verify-full sslrootcert=root.crt %s'";

    private final Path deb;
    private final TestHosts hosts;

    HostNamesSystemIT() throws IOException, InterruptedException {
        deb = GettingStartedSystemIT.debianPackage();
        hosts = TestHosts.boot("names", "10.213.30", 10, 3);
    }

    @AfterEach
    void removeHosts() {
        hosts.close();
    }

    @Test
    void aClusterOutlivesItsNames() {
        build();
        var epoch = type(EPOCH);
        assertThat(type("sudo matriarch doctor inventory.yml")).contains("https://10.213.30.11:2379#db1.test");

        type("sudo sed -i '/[.]test$/d' /etc/hosts; sudo systemctl restart matriarch\n" + HEALTHY);
        hosts.run(3, "systemctl restart matriarch-agent@pg-2").orThrow();

        assertThat(type(HEALTHY + "sudo matriarch apply inventory.yml"))
                .contains("db1.test does not resolve; using the recorded address 10.213.30.11");
        assertThat(type(EPOCH)).isEqualTo(epoch);
        assertThat(hosts.runAsAdmin(1, PSQL.formatted("dbname=postgres")).output())
                .contains("pg_hba.conf rejects connection");
        type("sudo matriarch switchover pg\n" + HEALTHY + "sudo matriarch doctor");
        assertThat(type(PSQL.formatted("dbname=app port=5433"))).isEqualTo("f\n");

        type("echo 10.213.30.10 db2.test | sudo tee -a /etc/hosts; sudo systemctl restart matriarch\n" + HEALTHY);
        assertThat(hosts.runAsAdmin(1, "sudo matriarch apply inventory.yml").output())
                .contains("an instance cannot move to another host");
    }

    /** Host keys are known by name only. The administrator's first key is refused, which OpenSSH 10 penalizes. */
    private void build() {
        hosts.copy(deb, 1, "/srv/matriarch.deb");
        hosts.copy(hosts.adminKey(), 1, "/srv/key");
        hosts.copy(hosts.knownHosts(), 1, "/srv/known_hosts");
        type("cat >inventory.yml <<'END'\n%sEND".formatted(INVENTORY));
        type("""
        ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
        install -m 600 /srv/key .ssh/id_rsa
        sed -E 's/^10.213.30.1(.)/db\\1.test/' /srv/known_hosts >.ssh/known_hosts
        printf '10.213.30.%s.test\\n' '10 client' '11 db1' '12 db2' | sudo tee -a /etc/hosts
        sudo apt-get update
        sudo apt-get install -y /srv/matriarch.deb postgresql-client
        sudo systemctl enable --now matriarch
        sudo matriarch prepare inventory.yml
        sudo matriarch apply inventory.yml
        sudo matriarch ca export >root.crt
        """);
    }

    private String type(String commands) {
        return hosts.runAsAdmin(1, commands).orThrow();
    }
}
