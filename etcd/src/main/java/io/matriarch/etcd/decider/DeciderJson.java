package io.matriarch.etcd.decider;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.postgres.SecretParameters;
import java.util.List;
import java.util.Optional;

/** The JSON below the decider key. Unknown properties are skipped, so that agents and orchestrators of different releases read each other. */
final class DeciderJson {

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "event")
    private interface NamedEvent {}

    private static final JsonMapper MAPPER = ProtocolJson.builder()
            .addMixIn(ClusterEvent.class, NamedEvent.class)
            .registerSubtypes(ClusterEvent.class.getPermittedSubclasses())
            .build();

    /** The fields of settings and reports whose keys are names of PostgreSQL's parameters. */
    private static final List<String> BY_PARAMETER = List.of("parameters", "pending", "refused");

    private DeciderJson() {}

    static String write(Object value) {
        try {
            JsonNode tree = MAPPER.valueToTree(value);
            removeSecrets(tree);
            return MAPPER.writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize as JSON: " + value.getClass(), e);
        }
    }

    /** Every host of every cluster may be able to read etcd, and no decision of an agent depends on these values. */
    private static void removeSecrets(JsonNode node) {
        for (var field : node.properties()) {
            if (field.getValue() instanceof ObjectNode map && BY_PARAMETER.contains(field.getKey())) {
                map.properties().removeIf(entry -> SecretParameters.include(entry.getKey()));
            } else if (field.getValue() instanceof ObjectNode map
                    && field.getKey().equals("named")) {
                map.properties().removeIf(entry -> entry.getKey().startsWith("pg_callback_"));
            }
        }
        node.forEach(DeciderJson::removeSecrets);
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
