package io.matriarch.lease;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.json.ProtocolJson;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.Optional;

/** The JSON below the decider key. Unknown properties are skipped, so that agents and orchestrators of different releases read each other. */
final class DeciderJson {

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "event")
    private interface NamedEvent {}

    private static final JsonMapper MAPPER = ProtocolJson.builder()
            .addMixIn(ClusterEvent.class, NamedEvent.class)
            .registerSubtypes(ClusterEvent.class.getPermittedSubclasses())
            .build();

    private DeciderJson() {}

    static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize as JSON: " + value.getClass(), e);
        }
    }

    /** Builds and caches what writes that type. */
    static void prepare(Class<?> type) {
        MAPPER.writerFor(type);
    }

    /** Empty for a text that is not of that type. */
    static <T> Optional<T> read(String json, Class<T> type) {
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type));
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        }
    }
}
