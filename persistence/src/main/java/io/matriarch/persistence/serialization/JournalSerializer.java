package io.matriarch.persistence.serialization;

import akka.serialization.SerializerWithStringManifest;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.state.ClusterState;
import java.io.NotSerializableException;

/** What Akka calls to write events and snapshots; {@code reference.conf} binds it. */
public final class JournalSerializer extends SerializerWithStringManifest {

    /** Stored in every row of the journal, so it never changes. */
    public static final int IDENTIFIER = 740_001;

    private final JournalCodec codec = new JournalCodec();

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object value) {
        return switch (value) {
            case ClusterEvent event -> EventManifests.of(event).toString();
            case AttributedEvent attributed -> manifest(attributed.event());
            case ClusterState state -> JournalCodec.SNAPSHOT.toString();
            default -> throw notOurs(value);
        };
    }

    @Override
    public byte[] toBinary(Object value) {
        return switch (value) {
            case ClusterEvent event -> codec.encode(event);
            case AttributedEvent attributed -> codec.encode(attributed);
            case ClusterState state -> codec.encode(state);
            default -> throw notOurs(value);
        };
    }

    /** The event or snapshot; fails with Akka's own exception, whose message names the manifest. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        // An older snapshot lacks what this version derives from the events, so a recovery replays those.
        if (codec.isSnapshot(manifest) && !manifest.equals(JournalCodec.SNAPSHOT.toString())) {
            throw new NotSerializableException(
                    "the snapshot '%s' is of another version; replaying the events".formatted(manifest));
        }
        try {
            return codec.isSnapshot(manifest)
                    ? codec.decodeState(manifest, bytes)
                    : codec.decodeEvent(
                            manifest,
                            bytes,
                            (event, attribution) -> attribution
                                    .<Object>map(by -> new AttributedEvent(event, by))
                                    .orElse(event));
        } catch (UnreadablePayloadException unreadable) {
            var translated = new NotSerializableException(unreadable.getMessage());
            translated.initCause(unreadable);
            throw translated;
        }
    }

    private static IllegalArgumentException notOurs(Object value) {
        return new IllegalArgumentException("%s is neither an event nor a snapshot".formatted(value.getClass()));
    }
}
