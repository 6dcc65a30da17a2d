package io.matriarch.orchestrator.variable;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestLoginTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            patroni_username: dba, patroni_password: s3cret         | dba:s3cret           |
            patroni_username: dba                                   |                      | no effect without
            patroni_password: '{{ vault_patroni }}'                 |                      | a template
            patroni_password: !vault 'not decrypted'                |                      | an unavailable secret
            patroni_password: "{{ lookup('env', 'UNSET') }}"        |                      | an unavailable secret
            patroni_password: ''                                    |                      | is empty
            patroni_username: '{{ who }}', patroni_password: s3cret |                      | this value is ignored
            """)
    void enablesWritesOnlyWithAUsablePassword(String variables, @Nullable String login, @Nullable String notice) {
        var text =
                "all: { children: { pg-a: { hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary }, 10.0.0.2: { pg_seq: 2, pg_role: replica } }, vars: { pg_cluster: pg-a, %s } } } }"
                        .formatted(variables);
        var inventory =
                ((InventoryReading.Accepted) InventoryParser.parse("inventory.yml", text, Map.of())).inventory();
        var cluster = inventory.cluster(new ClusterName("pg-a")).orElseThrow();
        var password = cluster.restPassword().map(Secret::value).orElse("");

        assertThat(cluster.spec().instances())
                .allSatisfy(instance -> assertThat(
                                instance.settingsIn(cluster.spec().settings())
                                        .declared(NamedSetting.REST_USER)
                                        .map(user -> user + ":" + password))
                        .isEqualTo(Optional.ofNullable(login)));
        assertThat(cluster.spec().toString()).doesNotContain("s3cret");
        assertThat(inventory.notices().toString())
                .contains(notice == null ? "" : notice)
                .doesNotContain("s3cret");
    }
}
