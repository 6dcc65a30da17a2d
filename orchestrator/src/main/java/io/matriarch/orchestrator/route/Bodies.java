package io.matriarch.orchestrator.route;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.orchestrator.wire.WireJson;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Parses request bodies into records. Errors never quote the body, which may hold passwords. */
public final class Bodies {

    /** JSON tokens: names, values and brackets. Only the files and secrets of an inventory need many. */
    private static final int MAX_TOKENS = 200_000;

    private static final JsonMapper JSON = limited(WireJson.strict());
    private static final byte[] EMPTY_OBJECT = {'{', '}'};

    private Bodies() {}

    private static JsonMapper limited(JsonMapper json) {
        json.getFactory()
                .setStreamReadConstraints(StreamReadConstraints.builder()
                        .maxTokenCount(MAX_TOKENS)
                        .build());
        return json;
    }

    /**
     * The body of {@code call}; none at all counts as an empty object.
     *
     * @throws Rejection when it is not JSON, or not what {@code type} wants
     */
    public static <T> T read(Call call, Class<T> type) {
        if (!type.equals(call.contract().body().type())) {
            throw new IllegalStateException("the contract of %s does not read %s".formatted(call.path(), type));
        }
        try {
            var body = parsed(call.body().isEmpty() ? EMPTY_OBJECT : call.body().toArrayUnsafe(), type);
            if (body == null) {
                throw invalid("", "expected an object");
            }
            return body;
        } catch (UnrecognizedPropertyException unknown) {
            var known = unknown.getKnownPropertyIds();
            throw invalid(
                    pointer(unknown),
                    known == null || known.isEmpty()
                            ? "unknown field; this request has no fields"
                            : "unknown field; the valid fields are "
                                    + known.stream()
                                            .map(String::valueOf)
                                            .sorted()
                                            .collect(Collectors.joining(", ")));
        } catch (MismatchedInputException mismatch) {
            throw invalid(pointer(mismatch), expectation(mismatch));
        } catch (JsonMappingException mismatch) {
            throw mismatch.getCause() instanceof StreamConstraintsException limit
                    ? tooLarge(limit)
                    : invalid(pointer(mismatch), "invalid value");
        } catch (StreamConstraintsException limit) {
            throw tooLarge(limit);
        } catch (JsonProcessingException malformed) {
            var location = malformed.getLocation();
            throw new Rejection(
                    Fault.MALFORMED_JSON,
                    location == null
                            ? "the body is not valid JSON"
                            : "the body is not valid JSON: line %d, column %d"
                                    .formatted(location.getLineNr(), location.getColumnNr()));
        } catch (IOException unreadable) {
            throw new Rejection(Fault.MALFORMED_JSON, "the body is not valid JSON in UTF-8");
        }
    }

    /** Jackson's message has the limit and nothing of the body. */
    private static Rejection tooLarge(StreamConstraintsException limit) {
        return new Rejection(
                Fault.TOO_LARGE,
                "the request body exceeds a limit on JSON: "
                        + limit.getOriginalMessage().replaceFirst(", from `.*`", ""));
    }

    private static <T> T parsed(byte[] bytes, Class<T> type) throws IOException {
        try {
            return JSON.readValue(bytes, type);
        } catch (MismatchedInputException mismatch) {
            if (mismatch.getOriginalMessage().startsWith("Missing required")) {
                throw missingFields(JSON.readTree(bytes), type);
            }
            throw mismatch;
        }
    }

    /** Jackson names the first missing field only. */
    private static Rejection missingFields(JsonNode body, Class<?> type) {
        var missing = JSON.getDeserializationConfig().introspect(JSON.constructType(type)).findProperties().stream()
                .filter(field -> field.isRequired() && !body.has(field.getName()))
                .map(field -> "/" + field.getName())
                .toList();
        return new Rejection(
                Fault.INVALID_BODY,
                String.join(", ", missing) + ": required",
                missing.stream()
                        .map(path -> Violation.of(path, "the field is required"))
                        .toList());
    }

    /** Converts the field at {@code path}, and rejects the request if {@code constructor} refuses its value. */
    public static <A, B> B checked(String path, A value, Function<A, B> constructor) {
        try {
            return constructor.apply(value);
        } catch (IllegalArgumentException refused) {
            throw invalid(path, SafeText.of(String.valueOf(refused.getMessage())));
        }
    }

    public static Rejection invalid(String path, String rule) {
        return new Rejection(
                Fault.INVALID_BODY, path.isEmpty() ? rule : path + ": " + rule, List.of(Violation.of(path, rule)));
    }

    private static String expectation(MismatchedInputException mismatch) {
        var type = mismatch.getTargetType();
        if (type == null) {
            return "invalid value";
        } else if (type == String.class) {
            return "expected a string";
        } else if (type == boolean.class || type == Boolean.class) {
            return "expected true or false";
        } else if (type == int.class || type == long.class) {
            return "expected an integer";
        }
        return mismatch.getPath().isEmpty() ? "expected an object" : "invalid value";
    }

    private static String pointer(JsonMappingException where) {
        return where.getPath().stream()
                .map(reference -> "/"
                        + (reference.getFieldName() == null
                                ? String.valueOf(reference.getIndex())
                                : SafeText.of(reference.getFieldName())))
                .collect(Collectors.joining());
    }
}
