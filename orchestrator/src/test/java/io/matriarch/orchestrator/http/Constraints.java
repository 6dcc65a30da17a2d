package io.matriarch.orchestrator.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.protocol.value.Default;
import io.matriarch.protocol.value.Matches;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import java.lang.reflect.AnnotatedElement;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the annotations of a type or a record component into keywords of JSON Schema. */
final class Constraints {

    private Constraints() {}

    static void add(AnnotatedElement element, ObjectNode schema) {
        var type = schema.path("type").asText();
        Optional.ofNullable(element.getAnnotation(OneOf.class)).ifPresent(oneOf -> {
            var words = schema.putArray("enum");
            Stream.of(oneOf.value()).forEach(words::add);
            Stream.of(oneOf.constantsOf()).flatMap(Constraints::words).forEach(words::add);
        });
        Optional.ofNullable(element.getAnnotation(Matches.class))
                .ifPresent(matches -> schema.put("pattern", "^" + matches.value() + "$"));
        Optional.ofNullable(element.getAnnotation(Range.class)).ifPresent(range -> {
            least(schema, range.min());
            if (range.max() != Long.MAX_VALUE) {
                most(schema, range.max());
            }
        });
        Optional.ofNullable(element.getAnnotation(Default.class)).ifPresent(usual -> {
            if (type.equals("integer")) {
                schema.put("default", Long.parseLong(usual.value()));
            } else {
                schema.put("default", usual.value());
            }
        });
    }

    static void least(ObjectNode schema, long limit) {
        schema.put("min" + limited(schema), limit);
    }

    static void most(ObjectNode schema, long limit) {
        schema.put("max" + limited(schema), limit);
    }

    private static String limited(ObjectNode schema) {
        return switch (schema.path("type").asText()) {
            case "integer", "number" -> "imum";
            case "string" -> "Length";
            case "array" -> "Items";
            case "object" -> "Properties";
            default -> throw new IllegalStateException(schema + " can have no limit");
        };
    }

    /** As the bodies spell the constants of an enum. */
    static Stream<String> words(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(constant ->
                        ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
}
