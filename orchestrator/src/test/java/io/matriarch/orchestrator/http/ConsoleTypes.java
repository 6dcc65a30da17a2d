package io.matriarch.orchestrator.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The named schemas of the OpenAPI document as TypeScript declarations. */
final class ConsoleTypes {

    private ConsoleTypes() {}

    static String of(JsonNode document) {
        return document.at("/components/schemas")
                .propertyStream()
                .map(schema -> comment("", schema.getValue()) + declaration(schema.getKey(), schema.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private static String declaration(String name, JsonNode schema) {
        if (schema.path("properties").isEmpty()) {
            return "export type %s = %s;\n".formatted(name, type(schema));
        }
        var required =
                schema.path("required").valueStream().map(JsonNode::asText).toList();
        var text = new StringBuilder("export interface %s {\n".formatted(name));
        for (var field : schema.path("properties").properties()) {
            var optional = required.contains(field.getKey()) ? "" : "?";
            text.append(comment("  ", field.getValue()))
                    .append("  %s%s: %s;\n".formatted(field.getKey(), optional, type(field.getValue())));
        }
        if (schema.path("additionalProperties").asBoolean()) {
            text.append("  [field: string]: unknown;\n");
        }
        return text.append("}\n").toString();
    }

    private static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            return schema.path("$ref").asText().replaceAll(".*/", "");
        } else if (schema.has("const")) {
            return schema.path("const").toString();
        } else if (schema.has("enum")) {
            return union(schema.path("enum").valueStream().map(JsonNode::toString));
        } else if (schema.has("oneOf")) {
            return union(schema.path("oneOf").valueStream().map(ConsoleTypes::type));
        }
        var values = schema.path("additionalProperties");
        return switch (schema.path("type").asText()) {
            case "string" -> "string";
            case "boolean" -> "boolean";
            case "integer", "number" -> "number";
            case "array" -> type(schema.path("items")) + "[]";
            case "object" ->
                "Record<string, %s>"
                        .formatted(values.isObject() ? type(values) : values.asBoolean(true) ? "unknown" : "never");
            default -> throw new IllegalStateException("no TypeScript type for " + schema);
        };
    }

    private static String union(Stream<String> types) {
        return types.collect(Collectors.joining(" | "));
    }

    private static String comment(String indent, JsonNode schema) {
        return schema.has("description")
                ? "%s/** %s */\n".formatted(indent, schema.path("description").asText())
                : "";
    }
}
