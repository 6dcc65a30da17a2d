package io.matriarch.persistence.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.testing.SampleEvents;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import java.io.NotSerializableException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AttributedEventTest {

    private static final Attribution ALICE =
            new Attribution("alice", Optional.of("10.0.0.7"), Optional.of("\"kernel\" für CHG-7"));

    private final JournalSerializer serializer = new JournalSerializer();

    @Test
    void everyEventIsReadBackWithItsCallerAndByAReaderThatKnowsNoCallers() throws NotSerializableException {
        for (var event : SampleEvents.story()) {
            var attributed = new AttributedEvent(event, ALICE);
            var manifest = serializer.manifest(attributed);
            var bytes = serializer.toBinary(attributed);

            assertThat(manifest).isEqualTo(serializer.manifest(event));
            assertThat(serializer.fromBinary(bytes, manifest)).isEqualTo(attributed);
            assertThat(new JournalCodec().decodeEvent(manifest, bytes)).isEqualTo(event);
            assertThat(serializer.fromBinary(serializer.toBinary(event), manifest))
                    .isEqualTo(event);
        }
    }

    @Test
    void theStoredFormIsFixed() {
        var bytes = serializer.toBinary(new AttributedEvent(new ClusterResumed(Instant.EPOCH), ALICE));

        assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo("""
                {"at":"1970-01-01T00:00:00Z","caller":"alice","callerAddress":"10.0.0.7",\
                "callerReason":"\\"kernel\\" für CHG-7"}""");
    }

    @Test
    void noEventHasAFieldOfTheseNames() {
        assertThat(Stream.of(ClusterEvent.class.getPermittedSubclasses())
                        .flatMap(type -> Stream.of(type.getRecordComponents()))
                        .map(RecordComponent::getName))
                .doesNotContain(AttributedEvent.CALLER, AttributedEvent.ADDRESS, AttributedEvent.REASON);
    }
}
