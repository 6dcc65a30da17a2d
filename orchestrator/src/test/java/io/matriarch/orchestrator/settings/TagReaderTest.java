package io.matriarch.orchestrator.settings;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TagReaderTest {

    private static final String SHARED = "pgbackrest_repo: { local: { path: /shared } }";

    private static String tagged(String tags, String... variables) {
        return ordersWith(variables).replace("pg_seq: 3, pg_role: offline", "pg_seq: 3, pg_role: replica, " + tags);
    }

    private static PatroniTags tagsOf(String text) {
        return cluster(accepted(text), "orders")
                .spec()
                .instance(InstanceId.parse("orders-3"))
                .orElseThrow()
                .patroni();
    }

    @Test
    void readsPatronisTagsByTheirNames() {
        assertThat(tagsOf(tagged("patroni_tags: { nofailover: yes, noloadbalance: true, nosync: false }")))
                .isEqualTo(new PatroniTags(true, true, false, false, Optional.empty()));
        assertThat(tagsOf(ordersWith())).isEqualTo(PatroniTags.NONE);
    }

    @Test
    void keepsWhatSomebodyWantsToFindAnInstanceBy() {
        var tags = tagsOf(tagged("patroni_tags: { datacenter: east, rack: 7, failover_priority: 5 }"));
        assertThat(tags.others().orElseThrow()).isEqualTo(Map.of("datacenter", "east", "rack", "7"));
        assertThat(tags.priority()).contains(5);
        assertThat(tagsOf(tagged("patroni_tags: { failover_priority: 0 }")).nofailover())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1h, 3600", "90min, 5400", "2d, 172800", "1500, 1", "0, 3600"})
    void readsHowLateADelayedInstanceIs(String text, long seconds) {
        var file = ordersWith().replace("pg_role: offline", "pg_role: delayed, pg_delay: " + text);
        assertThat(cluster(accepted(file), "orders")
                        .spec()
                        .instances()
                        .getLast()
                        .delay())
                .map(Duration::toSeconds)
                .contains(seconds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"patroni_tags: { replicatefrom: orders-2 }", "pg_upstream: 10.1.0.2"})
    void aMemberStreamsFromAnotherByNameOrAddress(String tag) {
        assertThat(tagsOf(tagged(tag)).replicatefrom()).contains(InstanceId.parse("orders-2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "patroni_tags: { replicatefrom: orders-9 }",
                "patroni_tags: { replicatefrom: 10.1.0.2 }",
                "patroni_tags: { replicatefrom: orders-3 }",
                "patroni_tags: { nofailover: perhaps }",
                "patroni_tags: { no_failover: true }",
                "pg_upstream: 10.9.9.9",
            })
    void refusesWhatWouldSilentlyMeanNothing(String tag) {
        assertError(tagged(tag), "orders");
    }

    @Test
    void refusesACircle() {
        var text = tagged("patroni_tags: { replicatefrom: orders-2 }")
                .replace("pg_seq: 2, pg_role: replica", "pg_seq: 2, pg_role: replica, pg_upstream: 10.1.0.3");
        assertThat(Inventories.refused(text)).hasSize(2);
    }

    @Test
    void customTagsKeepTheirTypes() {
        var tags = tagsOf(tagged("patroni_tags: { a: yes, b: 'yes', c: 1.5, d: 7 }"));
        assertThat(tags.others().orElseThrow()).isEqualTo(Map.of("a", "true", "b", "yes", "c", "1.5", "d", "7"));
        assertThat(tags.typed().orElseThrow()).containsExactly("a", "c", "d");
    }

    @Test
    void aDeclaredFlagOverridesAPriority() {
        assertThat(tagsOf(tagged("patroni_tags: { sync_priority: 0 }")).nosync())
                .isTrue();
        assertThat(tagsOf(tagged("patroni_tags: { sync_priority: '5' }")).syncPriority())
                .isEqualTo(5);
        var tags = tagsOf(
                tagged("patroni_tags: { sync_priority: 0, nosync: false, failover_priority: 0, nofailover: false }"));
        assertThat(tags.words()).containsExactly("failover_priority 0", "sync_priority 1");
    }

    @Test
    void nostreamNeedsASharedRepositoryAndEndsCascading() {
        var tags = "patroni_tags: { nostream: 'true', clonefrom: true, replicatefrom: orders-2 }";
        assertThat(tagsOf(tagged(tags, SHARED)).words()).containsExactly("nofailover", "nosync", "nostream true");
        assertThat(tagsOf(tagged(tags)).words()).containsExactly("clonefrom", "replicatefrom orders-2");
    }

    @Test
    void theLastSynchronousStandbyKeepsStreaming() {
        var text = tagged("patroni_tags: { nostream: true }", SHARED, "pg_rpo: 0");
        assertThat(tagsOf(text).nostream()).isTrue();
        assertThat(tagsOf(text.replace("pg_seq: 2,", "pg_seq: 2, patroni_tags: { nosync: true },"))
                        .nostream())
                .isFalse();
    }

    @Test
    void replicatefromTakesAPatroniName() {
        var text = tagged("patroni_tags: { replicatefrom: pgnode02 }")
                .replace("pg_seq: 2,", "pg_seq: 2, patroni_name: pgnode02,");
        assertThat(tagsOf(text).replicatefrom()).contains(InstanceId.parse("orders-2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nostream: true                         | no shared backup repository
            nostream: perhaps                      | must be true or false
            sync_priority: high                    | must be an integer
            sync_priority: 2                       | pg_rpo is not 0
            nosync: true                           | pg_rpo is not 0
            nofailovr: true                        | nofailovr is a custom tag
            nofailover: true, failover_priority: 2 | overrides failover_priority: 2
            """)
    void aTagWithoutEffectGetsANotice(String tags, String notice) {
        Inventories.assertNotices(
                        accepted(tagged("pg_rpo: 1MB, patroni_tags: { %s }".formatted(tags))),
                        InventoryNotice.Kind.ADJUSTED)
                .anyMatch(sentence -> sentence.contains(notice));
    }
}
