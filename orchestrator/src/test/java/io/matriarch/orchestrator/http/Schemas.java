package io.matriarch.orchestrator.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.leadership.FailoverBlockedReason;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.InstanceOverrides;
import io.matriarch.protocol.state.JournalRecovery;
import io.matriarch.protocol.state.Rollout;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.wal.DiscardableWal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** JSON Schemas of Java types, as the API's mapper writes them. Collects the named ones that they refer to. */
final class Schemas {

    /** Begins the name of a type without {@link Schema}: a part of the replayed state. */
    static final String REPLAYED = "Replayed";

    /** A released schema keeps its name, although its type has another. */
    private static final Map<Class<?>, String> RELEASED_NAMES = Map.ofEntries(
            Map.entry(JournalRecovery.class, "Adoption"),
            Map.entry(PendingDrop.class, "Farewell"),
            Map.entry(DiscardableWal.class, "GivenUp"),
            Map.entry(DatabaseSettings.class, "Interior"),
            Map.entry(PitrSource.class, "Origin"),
            Map.entry(InstanceOverrides.class, "OwnSettings"),
            Map.entry(SidecarSettings.class, "Periphery"),
            Map.entry(RestoreSpec.class, "Restoration"),
            Map.entry(FailoverBlockedReason.class, "Standstill"),
            Map.entry(VirtualIpSpec.class, "VirtualAddressSpec"),
            Map.entry(Rollout.Step.class, "Turn"));

    private static final JsonMapper JSON = WireJson.lenient();

    private final Javadocs javadocs = new Javadocs();
    private final Map<String, Class<?>> names = new HashMap<>();
    private final SortedMap<String, JsonNode> named = new TreeMap<>();

    SortedMap<String, JsonNode> named() {
        return named;
    }

    ObjectNode of(Class<?> type) {
        return of(JSON.constructType(type), Optional.empty());
    }

    JsonNode definitionOf(JsonNode reference) {
        return Objects.requireNonNull(named.get(reference.path("$ref").asText().replaceAll(".*/", "")));
    }

    static ObjectNode listOf(JsonNode element) {
        return typed("array").set("items", element);
    }

    /** @param substitute replaces the innermost type */
    private ObjectNode of(JavaType type, Optional<Class<?>> substitute) {
        if (type.isReferenceType()) {
            return of(type.getReferencedType(), substitute);
        } else if (type.isCollectionLikeType()) {
            return listOf(of(type.getContentType(), substitute));
        } else if (type.isMapLikeType()) {
            return typed("object").set("additionalProperties", of(type.getContentType(), substitute));
        } else if (substitute.isPresent()) {
            return of(substitute.get());
        }
        var raw = type.getRawClass();
        if (!raw.getPackageName().startsWith("io.matriarch.")) {
            return builtIn(raw);
        }
        return valueOf(raw).filter(_ -> !raw.isAnnotationPresent(Schema.class)).orElseGet(() -> reference(raw));
    }

    private static ObjectNode builtIn(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> typed("string");
            case "boolean", "Boolean" -> typed("boolean");
            case "int", "Integer", "long", "Long" -> typed("integer");
            case "double", "Double" -> typed("number");
            case "Instant" -> typed("string").put("format", "date-time");
            case "Duration" -> typed("string");
            case "byte[]" -> typed("string").put("contentMediaType", "application/octet-stream");
            case "JsonNode" -> typed("object");
            default -> throw new IllegalStateException("Schemas does not know the JSON of " + type);
        };
    }

    /** Of a type that is written as its {@code JsonValue}. */
    private Optional<ObjectNode> valueOf(Class<?> type) {
        var bean = JSON.getSerializationConfig().introspect(JSON.constructType(type));
        return Optional.ofNullable(bean.findJsonValueAccessor())
                .filter(_ -> !type.isEnum())
                .map(value -> of(value.getType(), Optional.empty()));
    }

    private static String releasedName(Class<?> type) {
        var outer = type.getEnclosingClass();
        return (outer == null ? "" : releasedName(outer)) + RELEASED_NAMES.getOrDefault(type, type.getSimpleName());
    }

    private ObjectNode reference(Class<?> type) {
        var declared = Optional.ofNullable(type.getAnnotation(Schema.class));
        var name = declared.map(Schema::value).orElseGet(() -> REPLAYED + releasedName(type));
        var owner = names.putIfAbsent(name, type);
        if (owner == null) {
            named.put(name, definition(type, declared.isPresent() ? javadocs.of(type) : Javadocs.Prose.NONE));
        } else if (!owner.equals(type)) {
            throw new IllegalStateException("%s and %s are both the schema %s".formatted(owner, type, name));
        }
        return JSON.createObjectNode().put("$ref", "#/components/schemas/" + name);
    }

    private ObjectNode definition(Class<?> type, Javadocs.Prose prose) {
        var schema = described(JSON.createObjectNode(), prose.description());
        schema.setAll(valueOf(type).orElseGet(() -> {
            if (type.isEnum()) {
                return enumeration(type);
            }
            return type.isSealed() ? union(type) : object(type, prose);
        }));
        Constraints.add(type, schema);
        return schema;
    }

    /** An enum with {@link Schema} is sent as a word in a string component; any other is written by the mapper. */
    private static ObjectNode enumeration(Class<?> type) {
        var schema = typed("string");
        var values = schema.putArray("enum");
        if (type.isAnnotationPresent(Schema.class)) {
            Constraints.words(type).forEach(values::add);
        } else {
            Stream.of(type.getEnumConstants()).<JsonNode>map(JSON::valueToTree).forEach(values::add);
        }
        return schema;
    }

    private ObjectNode union(Class<?> type) {
        var schema = JSON.createObjectNode();
        var variants = schema.putArray("oneOf");
        Stream.of(type.getPermittedSubclasses()).map(this::of).forEach(variants::add);
        return schema;
    }

    private ObjectNode object(Class<?> type, Javadocs.Prose prose) {
        var schema = typed("object");
        var properties = schema.putObject("properties");
        var required = schema.putArray("required");
        try {
            var serializers = JSON.getSerializerProviderInstance();
            var tag = serializers.findTypeSerializer(JSON.constructType(type));
            if (tag != null) {
                var word = tag.getTypeIdResolver().idFromValueAndType(null, type);
                properties.set(tag.getPropertyName(), typed("string").put("const", word));
                required.add(tag.getPropertyName());
            }
            if (!(serializers.findValueSerializer(type) instanceof BeanSerializerBase bean)) {
                throw new IllegalStateException(type + " has a serializer of its own");
            }
            bean.properties().forEachRemaining(property -> {
                properties.set(property.getName(), property(type, property, prose));
                if (isAlwaysWritten(property)) {
                    required.add(property.getName());
                }
            });
        } catch (JsonMappingException unwritable) {
            throw new IllegalStateException(type + " cannot be written as JSON", unwritable);
        }
        var open = Optional.ofNullable(type.getAnnotation(Schema.class)).filter(Schema::open);
        return schema.put("additionalProperties", open.isPresent());
    }

    private ObjectNode property(Class<?> owner, PropertyWriter property, Javadocs.Prose prose) {
        var name = property.getMember().getName();
        var component = Stream.of(owner.getRecordComponents())
                .filter(candidate -> candidate.getName().equals(name))
                .findFirst();
        var schema = of(
                property.getType(),
                component.map(it -> it.getAnnotation(Is.class)).map(Is::value));
        component.ifPresent(it -> Constraints.add(it, schema));
        return described(schema, prose.components().getOrDefault(name, ""));
    }

    /** The same fields are required in a request, where the mapper refuses a missing one that is not optional. */
    private static boolean isAlwaysWritten(PropertyWriter property) {
        var inclusion = property.getAnnotation(JsonInclude.class);
        return !property.getType().isReferenceType()
                && (inclusion == null || inclusion.value() == JsonInclude.Include.NON_ABSENT);
    }

    static ObjectNode described(ObjectNode node, String description) {
        return description.isEmpty() ? node : node.put("description", description);
    }

    private static ObjectNode typed(String type) {
        return JSON.createObjectNode().put("type", type);
    }
}
