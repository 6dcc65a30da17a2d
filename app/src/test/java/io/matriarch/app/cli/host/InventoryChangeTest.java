package io.matriarch.app.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InventoryChangeTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "    %s: { pg_role: replica, patroni_tags: { nosync: true }, pg_seq: %d }",
                "    '%s': # old\n      pg_role: replica\n      pg_seq: %d"
            })
    void changesTheHostInEveryGroupAndOnlyItsOwnNumber(String member) {
        var text = "  etcd:\n    %1$s:\n  other:\n    10.0.0.12:\n      pg_seq: 2\n  pg:\n" + member
                + "\n    110.0.0.1: { pg_seq: 2 }\n";

        assertThat(InventoryChange.of(text.formatted("10.0.0.1", 2), "10.0.0.1", 2, "10.0.0.9", 4)
                        .after())
                .isEqualTo(text.formatted("10.0.0.9", 4));
    }
}
