package io.matriarch.persistence.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.matriarch.persistence.testing.SampleEvents;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BundleSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventJsonTest {

    @Test
    void putsTheNameOfTheEventInFront() {
        var paused = new ClusterPaused(Instant.parse("2026-01-01T00:00:00Z"));
        assertThat(EventJson.of(paused)).hasToString("{\"type\":\"cluster-paused\",\"at\":\"2026-01-01T00:00:00Z\"}");
    }

    @Test
    void readsWhatItWrites() {
        assertThat(SampleEvents.story())
                .allSatisfy(
                        event -> assertThat(EventJson.read(EventJson.of(event))).isEqualTo(event));
    }

    @Test
    void hidesNoFieldOfAnyEventBehindTheName() {
        assertThat(SampleEvents.story())
                .allSatisfy(event -> assertThat(
                                JournalJson.MAPPER.valueToTree(event).has(EventJson.TYPE))
                        .isFalse());
    }

    @Test
    void namesTheTypeThatItDoesNotKnow() {
        var json = EventJson.of(new ClusterPaused(Instant.EPOCH)).put(EventJson.TYPE, "cluster-danced");
        assertThatExceptionOfType(UnreadablePayloadException.class)
                .isThrownBy(() -> EventJson.read(json))
                .withMessageContaining("cluster-danced");
    }

    @Test
    void readsBackupsThatWereDeclaredBeforeThereWereBuckets() throws JsonProcessingException {
        var old = "{\"directory\":null,\"retainedByDays\":false,\"retainedFull\":2}";
        assertThat(JournalJson.MAPPER.readValue(old, BackupSpec.class)).isEqualTo(BackupSpec.LOCAL);
        assertThat(JournalJson.MAPPER.writeValueAsString(BackupSpec.LOCAL)).isEqualTo(old);

        var bucket = new S3Spec("s3", Optional.empty(), "eu", "pgsql", true, "me", 2, Optional.of("/ca"), true);
        var shared = new BackupSpec(
                Optional.of("/pg"),
                7,
                true,
                Optional.empty(),
                Optional.of(bucket),
                Optional.of(new BundleSpec(Optional.of(8192L), Optional.empty())),
                Optional.of(1),
                Optional.of(false),
                Optional.empty());
        var json = JournalJson.MAPPER.writeValueAsString(shared);
        assertThat(JournalJson.MAPPER.readValue(json, BackupSpec.class)).isEqualTo(shared);
    }

    @Test
    void namesWhoStreamsOnlyWhereThatIsNotTheUsualRole() throws JsonProcessingException {
        var usual = JournalJson.MAPPER.writeValueAsString(
                DatabaseSettings.NONE.withReplicationRole(DatabaseSettings.DEFAULT_REPLICATOR));
        assertThat(usual).doesNotContain("replicator");
        assertThat(JournalJson.MAPPER.readValue(usual, DatabaseSettings.class)).isEqualTo(DatabaseSettings.NONE);

        var other = DatabaseSettings.NONE.withReplicationRole(new RoleName("repl"));
        assertThat(JournalJson.MAPPER.readValue(JournalJson.MAPPER.writeValueAsString(other), DatabaseSettings.class))
                .isEqualTo(other);
    }
}
