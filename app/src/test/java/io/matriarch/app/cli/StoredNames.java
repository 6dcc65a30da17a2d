package io.matriarch.app.cli;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.value.OnClockCorrection;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names in stored JSON as a graph: each type has its properties, variants or constants, and each of those leads to a type. The labels
 * of types only link the graph, so two graphs agree whatever the Java classes are called.
 */
record StoredNames(SortedMap<String, SortedMap<String, String>> types) {

    private static final String ROOTS = "(stored)";

    /** @param roots by where they are stored */
    static StoredNames of(Map<String, Class<?>> roots) throws JsonMappingException {
        var reader = new Reader();
        var stored = new TreeMap<String, String>();
        for (var root : new TreeMap<>(roots).entrySet()) {
            stored.put(root.getKey(), reader.label(reader.json.constructType(root.getValue())));
        }
        reader.types.put(ROOTS, stored);
        return new StoredNames(reader.types);
    }

    /** A path to each name that {@code other} lacks, or has with another kind of value. */
    List<String> missingIn(StoredNames other) {
        var missing = new ArrayList<String>();
        compare("", ROOTS, other, ROOTS, new HashSet<>(), missing);
        return missing;
    }

    private void compare(
            String path, String label, StoredNames other, String otherLabel, Set<String> seen, List<String> missing) {
        var names = types.get(label);
        var otherNames = other.types.get(otherLabel);
        if (names == null || otherNames == null) {
            if (!label.equals(otherLabel)) {
                missing.add("%s: %s, not %s".formatted(path.strip(), label, otherLabel));
            }
        } else if (seen.add(label + " " + otherLabel)) {
            names.forEach((name, next) -> {
                if (otherNames.containsKey(name)) {
                    compare(path + " " + name, next, other, otherNames.get(name), seen, missing);
                } else {
                    missing.add((path + " " + name).strip());
                }
            });
        }
    }

    /** Asks Jackson for the names. */
    private static final class Reader {

        /** As in the decision log in etcd. The journal has manifests instead, which its own golden files hold. */
        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "event")
        private interface NamedEvent {}

        private final ObjectMapper json = ProtocolJson.builder()
                .addMixIn(ClusterEvent.class, NamedEvent.class)
                .build();
        private final SortedMap<String, SortedMap<String, String>> types = new TreeMap<>();
        private final Map<Class<?>, String> labels = new HashMap<>();

        String label(JavaType type) throws JsonMappingException {
            var raw = type.getRawClass();
            if (type.getContentType() != null) {
                return label(type.getContentType());
            }
            if (!raw.getName().startsWith("io.matriarch.")) {
                return leaf(raw);
            }
            var value = json.getSerializationConfig().introspect(type).findJsonValueAccessor();
            if (value != null && !raw.isEnum()) {
                return label(value.getType());
            }
            if (!labels.containsKey(raw)) {
                var label = raw.getName().substring(raw.getPackageName().length() + 1);
                while (types.containsKey(label)) {
                    label += "'";
                }
                var names = new TreeMap<String, String>();
                labels.put(raw, label);
                types.put(label, names);
                addNames(type, names);
            }
            return labels.get(raw);
        }

        /** A field may become optional, and so boxed. */
        private static String leaf(Class<?> type) {
            return MethodType.methodType(type).unwrap().returnType().getSimpleName();
        }

        private void addNames(JavaType type, SortedMap<String, String> names) throws JsonMappingException {
            var raw = type.getRawClass();
            if (raw.isEnum()) {
                for (var constant : raw.getEnumConstants()) {
                    names.put(json.valueToTree(constant).asText(), "");
                }
            } else if (raw.isSealed()) {
                var variants = json.getSerializerProviderInstance().findTypeSerializer(type);
                for (var variant : raw.getPermittedSubclasses()) {
                    if (variant.isSealed()) {
                        addNames(json.constructType(variant), names);
                    } else {
                        var id = variants.getTypeIdResolver().idFromValueAndType(null, variant);
                        names.put(variants.getPropertyName() + "=" + id, label(json.constructType(variant)));
                    }
                }
            } else {
                addProperties(type, names);
            }
        }

        private void addProperties(JavaType type, SortedMap<String, String> names) throws JsonMappingException {
            for (var property : json.getSerializationConfig().introspect(type).findProperties()) {
                if (property.couldSerialize()) {
                    var value = property.getAccessor().getType();
                    names.put(property.getName(), label(value));
                    var inside = value.isReferenceType() ? value.getContentType() : value;
                    if (inside.isMapLikeType()) {
                        names.put(property.getName() + " (keys)", label(inside.getKeyType()));
                    }
                }
            }
            addClockRule("", type.getRawClass(), names);
            for (var component : type.getRawClass().getRecordComponents()) {
                addClockRule(component.getName() + " ", component, names);
            }
        }

        private static void addClockRule(String name, AnnotatedElement element, SortedMap<String, String> names) {
            var mark = element.getAnnotation(OnClockCorrection.class);
            if (mark != null) {
                names.put(name + "(on a clock correction)", mark.value().name());
            }
        }
    }
}
