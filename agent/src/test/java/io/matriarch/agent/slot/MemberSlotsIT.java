package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.SqlStep;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

final class MemberSlotsIT {

    @Test
    void theSlotOfARemovedMemberIsDroppedAndAUsersOfTheSameFormStays() throws SQLException {
        try (var herd = LocalServers.of(3)) {
            herd.bootstrap(1);
            herd.join(2, 1);
            for (var seq = 1; seq <= 2; seq++) {
                var member = herd.member(seq);
                member.execute("SELECT pg_create_physical_replication_slot('pg_herd_2024', true)");
                LocalServers.assertDone(member.server().converge());
                assertThat(slots(member)).contains("pg_herd_2024", "pg_herd_3");

                convergeWithoutTheThird(member, seq == 1);
                assertThat(slots(member)).contains("pg_herd_2024").doesNotContain("pg_herd_3");

                member.execute("SELECT pg_create_physical_replication_slot('pg_herd_3', true)");
                convergeWithoutTheThird(member, seq == 1);
                assertThat(slots(member)).contains("pg_herd_3");
            }
        }
    }

    private static String slots(LocalServers.Animal member) {
        return member.query("SELECT string_agg(slot_name, ' ') FROM pg_replication_slots");
    }

    private static void convergeWithoutTheThird(LocalServers.Animal member, boolean primary) throws SQLException {
        var all = member.settings();
        var two = new ServerSettings(
                all.instance(),
                all.address(),
                all.cluster(),
                all.members().subList(0, 2),
                all.postgresPassword(),
                all.replicationPassword(),
                all.rolePasswords());
        try (var connection = member.superuser()) {
            assertThat(SqlStep.execute(connection, SlotPlanner.plan(connection, two, primary)))
                    .isEmpty();
        }
    }
}
