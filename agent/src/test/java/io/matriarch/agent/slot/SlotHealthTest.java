package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.Condition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SlotHealthTest {

    private static final long GIB = 1L << 30;

    @Test
    void aSlotThatKeepsUpHasNoCondition() {
        assertThat(of("feed", GIB, 4 * GIB, 900_000, null)).isEmpty();
    }

    @Test
    void namesEachHarmWithItsCure() {
        var conditions = of("feed", 5 * GIB, GIB, 3_000_000, null);

        assertThat(conditions)
                .extracting(Condition::code)
                .containsExactly("slot-nearly-lost", "slot-retains-wal", "slot-holds-vacuum");
        assertThat(conditions).allMatch(one -> one.message().contains("pg_drop_replication_slot('feed')"));
        assertThat(of("feed", 6 * GIB, GIB, 3_500_000, null))
                .as("with rounded figures")
                .isEqualTo(conditions);
    }

    @Test
    void aMembersSlotIsCuredThroughItsMember() {
        assertThat(of("pg_test_2", 3 * GIB, 9 * GIB, 0, null))
                .singleElement()
                .matches(one -> one.message().contains("matriarch remove"));
        assertThat(of("pg_test_2", 0, 0, 0, "wal_removed")).isEmpty();
    }

    @Test
    void aLostSlotIsNamedWithPostgresqlsReason() {
        assertThat(of("feed", 0, 0, 0, "idle_timeout"))
                .singleElement()
                .matches(
                        one -> one.is(Condition.Code.SLOT_LOST) && one.message().contains("idle_timeout"));
    }

    private static List<Condition> of(String name, long retained, long safe, long xminAge, @Nullable String lost) {
        var slot = new SlotPoll.Slot(
                name,
                "shop",
                false,
                new Lsn(1),
                retained,
                Optional.of(safe),
                xminAge,
                Optional.ofNullable(lost),
                false,
                false,
                0,
                Optional.empty());
        return SlotHealth.of(slot, new ClusterName("pg-test"));
    }
}
