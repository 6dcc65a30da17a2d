package io.matriarch.app.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Crosses every port with every method of the inventory, and with roles that are denied, locked, expired or dropped. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class AccessSystemIT {

    private static final List<Integer> DIRECT = List.of(5432, 5436, 5438);
    private static final List<Integer> POOLED = List.of(5433, 5434, 6432, 6433);

    private enum Gets {
        IN,
        IN_WITH_TLS,
        NOWHERE
    }

    /** @param login more of the client's connection string */
    private record Row(String role, String login, Gets direct, Gets pooled) {}

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxac", "10.97.89"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);
    private final LdapDirectory directory = new LdapDirectory(lab, 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("pgbouncer");
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noPortAdmitsMoreThanTheRules(boolean newPgbouncer, @TempDir Path client) throws Exception {
        if (newPgbouncer) {
            lab.useNewPgbouncer();
        }
        lab.build("", site.hosts());
        directory.start("searched", "byurl");
        var certificate = issueCertificate(client);

        var plan = apply();

        assertThat(plan)
                .contains(
                        "certified, twofactor cannot log in on ports 5433, 5434, 5440, 5441, because PgBouncer cannot pass on a login by cert",
                        "byurl, searched cannot log in on ports 5433, 5434, 5440, 5441, because PgBouncer cannot pass on a login by ldap",
                        "keep inside out from other networks, but HAProxy's clients on ports 5433, 5434, 5436, 5438");
        assertThat(site.poolerVersion()).isEqualTo(newPgbouncer ? "1.24" : "1.18");
        site.sql("""
                create role stranger login password 'stranger'; create role intruder login password 'intruder' in role banned;
                create role searched login; create role byurl login""");
        var rules = List.of(
                row("plain", Gets.IN, Gets.IN),
                row("hashed", Gets.IN, Gets.IN),
                row("cleartext", Gets.IN, Gets.IN),
                row("inside", Gets.IN, Gets.IN),
                row("stranger", Gets.IN, Gets.IN),
                row("denied", Gets.NOWHERE, Gets.NOWHERE),
                row("confined", Gets.NOWHERE, Gets.NOWHERE),
                new Row("confined", "password=confined dbname=postgres", Gets.IN, Gets.IN),
                row("member", Gets.NOWHERE, Gets.NOWHERE),
                row("intruder", Gets.NOWHERE, Gets.NOWHERE),
                row("encrypted", Gets.IN_WITH_TLS, Gets.IN_WITH_TLS),
                row("pooled", Gets.NOWHERE, Gets.IN),
                row("overruled", Gets.NOWHERE, Gets.NOWHERE),
                row("unpooled", Gets.IN, Gets.NOWHERE),
                row("trusted", Gets.IN, Gets.IN),
                new Row("trusted", "", Gets.IN, Gets.NOWHERE),
                row("certified", Gets.NOWHERE, Gets.NOWHERE),
                new Row("certified", certificate, Gets.IN_WITH_TLS, Gets.NOWHERE),
                row("twofactor", Gets.NOWHERE, Gets.NOWHERE),
                new Row("twofactor", certificate + " password=twofactor", Gets.IN_WITH_TLS, Gets.NOWHERE),
                new Row("searched", "password=" + LdapDirectory.PASSWORD, Gets.IN, Gets.NOWHERE),
                new Row("byurl", "password=" + LdapDirectory.PASSWORD, Gets.IN, Gets.NOWHERE),
                row("searched", Gets.NOWHERE, Gets.NOWHERE),
                row("identified", Gets.NOWHERE, Gets.NOWHERE),
                row("pluggable", Gets.NOWHERE, Gets.NOWHERE),
                row("kerberized", Gets.NOWHERE, Gets.NOWHERE),
                row("peered", Gets.IN, Gets.NOWHERE));
        var changed = List.of("locked", "expired", "dropped", "changed", "limited", "joined", "revoked");
        var before = changed.stream().map(role -> row(role, Gets.IN, Gets.IN)).toList();
        var after = changed.stream()
                .map(role -> row(role, Gets.NOWHERE, Gets.NOWHERE))
                .toList();
        awaitAll(Stream.concat(rules.stream(), before.stream()).toList());
        assertThat(isAdmitted(row("plain", Gets.IN, Gets.IN), 1, 5440, "require"))
                .as("outside allow")
                .isFalse();
        assertThat(isAdmitted(row("plain", Gets.IN, Gets.IN), 1, 5441, "require"))
                .as("inside allow")
                .isTrue();

        // Their pools are warm now.
        site.sql("""
                alter role locked nologin; alter role expired valid until '2001-01-01'; revoke all on database shop from dropped;
                drop role dropped; alter role changed password 'another'; alter role limited connection limit 0; grant banned to joined;
                revoke connect on database shop from public;
                do $$ declare r name; begin for r in select rolname from pg_roles where rolcanlogin and rolname <> 'revoked' loop
                execute format('grant connect on database shop to %I', r); end loop; end $$""");
        RealTime.real().sleep(Duration.ofSeconds(20));
        assertThat(mistakes(after)).isEmpty();

        site.run("switchover", site.name());
        site.awaitStandbys();
        awaitAll(rules.subList(0, 1));
        assertThat(mistakes(Stream.concat(rules.stream(), after.stream()).toList()))
                .isEmpty();
        assertThat(site.run("list", site.name())).doesNotContain("leads nowhere");

        assertThat(logs()).contains("LDAP authentication failed").doesNotContain("s3arch");
        assertThat(site.run("events", site.name(), "--output=json")).doesNotContain("s3arch");
    }

    private String apply() {
        var users = Stream.of(
                        "plain hashed cleartext inside denied confined encrypted pooled overruled unpooled trusted certified twofactor",
                        "identified pluggable kerberized peered locked expired dropped changed limited joined revoked")
                .flatMap(names -> Stream.of(names.split(" ")))
                .map("{ name: %1$s, password: %1$s }"::formatted)
                .collect(Collectors.joining(", "));
        var group = site.group("", "pg_role: replica", "")
                .replaceFirst("(?s)vars: .*", "")
                .concat("vars:\n")
                .concat("""
                pg_cluster: pg-shop
                pgbouncer_poolmode: transaction
                pg_exporter_enabled: true
                pgbackrest_enabled: false
                pgbouncer_auth_query: true
                pg_parameters: { shared_buffers: 32MB, max_connections: 200, ssl_ca_file: %s }
                pg_databases: [ { name: shop } ]
                pg_users: [ %s, { name: banned, login: false }, { name: member, password: member, roles: [ banned ] } ]
                pg_services:
                  - { name: closed, port: 5440, check: /primary, allow: [ 192.0.2.0/24 ] }
                  - { name: open, port: 5441, check: /primary, allow: [ 192.0.2.1, %s ] }
                pgb_hba_rules: [ { user: unpooled, addr: world, auth: deny } ]
                pg_hba_rules:
                  - { user: 'denied,+banned', addr: world, auth: deny }
                  - { user: confined, db: shop, addr: world, auth: deny }
                  - { user: hashed, addr: world, auth: md5 }
                  - { user: inside, addr: intra }
                  - { user: encrypted, addr: world, auth: ssl }
                  - { user: 'pooled,overruled', addr: local }
                  - { user: pooled, addr: intra, auth: deny }
                  - { user: trusted, addr: world, auth: trust }
                  - { user: certified, addr: world, auth: cert }
                  - { user: identified, addr: world, auth: ident }
                  - { user: peered, addr: local, auth: peer }
                  - rules:
                      - host all cleartext all password
                      - hostssl all twofactor all scram-sha-256 clientcert=verify-ca
                      - host all pluggable all pam pamservice=none
                      - host all kerberized all gss
                      - 'host all searched all %s ldapbindpasswd="%s"'
                      - 'host all byurl all %s'
                  - { user: 'inside,encrypted,overruled,certified,twofactor', addr: world, auth: deny }
                """.formatted(
                                lab.files().root().resolve("clients.crt"),
                                users,
                                lab.network(),
                                directory.method(),
                                LdapDirectory.SEARCH_PASSWORD.replace("\"", "\"\""),
                                directory.methodWithUrl())
                        .indent(8));
        return site.apply(group);
    }

    /** Returns the parameters with which a client shows it. */
    private String issueCertificate(Path client) {
        var request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
        Programs.output(List.of("sh", "-ec", """
                cd %2$s
                %1$s -subj /CN=clients -keyout ca.key -out ca.crt
                %1$s -subj /CN=certified -CA ca.crt -CAkey ca.key -keyout client.key -out client.crt""".formatted(request, client)));
        lab.files().write(lab.files().root().resolve("clients.crt"), AdoptionLab.read(client.resolve("ca.crt")));
        return "sslcert=%1$s/client.crt sslkey=%1$s/client.key".formatted(client);
    }

    private static Row row(String role, Gets direct, Gets pooled) {
        return new Row(role, "password=" + role, direct, pooled);
    }

    /** Standbys, poolers and HAProxy's checks follow a change at their own pace. */
    private void awaitAll(List<Row> rows) {
        var wrong = mistakes(rows);
        for (var round = 0; round < 4 && !wrong.isEmpty(); round++) {
            wrong = mistakes(rows);
        }
        assertThat(wrong).isEmpty();
    }

    /** On the primary's host and on a standby's, before a switchover and after it. */
    private List<String> mistakes(List<Row> rows) {
        return rows.parallelStream()
                .flatMap(row -> {
                    var wrong = new ArrayList<String>();
                    for (var port :
                            Stream.concat(DIRECT.stream(), POOLED.stream()).toList()) {
                        var gets = DIRECT.contains(port) ? row.direct() : row.pooled();
                        for (var host : port >= 6432 ? List.of(1, 2) : List.of(1)) {
                            Map.of("disable", gets == Gets.IN, "require", gets != Gets.NOWHERE)
                                    .forEach((tls, expected) -> {
                                        if (isAdmitted(row, host, port, tls) != expected) {
                                            wrong.add("%s at host %d, port %d, sslmode=%s"
                                                    .formatted(row, host, port, tls));
                                        }
                                    });
                        }
                    }
                    return wrong.stream();
                })
                .toList();
    }

    private boolean isAdmitted(Row row, int host, int port, String sslmode) {
        var target = "host=%s port=%d user=%s dbname=shop sslmode=%s connect_timeout=10 gssencmode=disable %s"
                .formatted(lab.address(host), port, row.role(), sslmode, row.login());
        try {
            var psql = new ProcessBuilder("timeout", "20", AdoptionLab.BIN + "/psql", "-XAtwc", "select 1", target)
                    .redirectErrorStream(true)
                    .start();
            return new String(psql.getInputStream().readAllBytes(), UTF_8).equals("1\n");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String logs() {
        return lab.files().contents().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .map(AdoptionLab::read)
                .collect(Collectors.joining("\n"));
    }
}
