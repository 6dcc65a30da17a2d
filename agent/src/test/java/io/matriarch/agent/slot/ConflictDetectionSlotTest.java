package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConflictDetectionSlotTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");

    @ParameterizedTest
    @CsvSource({"18, true", "19, false"})
    void theNameIsAUsersBefore19(int version, boolean isOfAUser, @TempDir Path base) throws IOException {
        var home = Home.below(base, CLUSTER.instance(1), List.of());
        var slot = Files.createDirectories(home.data().resolve("pg_replslot/pg_conflict_detection"));
        Files.writeString(home.data().resolve("PG_VERSION"), version + "\n");

        try (var slots = new UserSlots(
                home, new ServerFiles(OsAccount.ofThisProcess()), StartAs.RewindTarget::new, Ticker.system())) {
            slots.dropConflictDetection();
        }

        assertThat(Files.exists(slot)).isEqualTo(isOfAUser);
        assertThat(ReplicationSlot.isOfAUser("pg_conflict_detection", CLUSTER, version))
                .isEqualTo(isOfAUser);
    }
}
