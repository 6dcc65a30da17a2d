package io.matriarch.orchestrator.route;

import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A value in the path, the query or a header of a request.
 *
 * @param types the types that it is parsed as; usually one
 * @param min the minimum of a number, or of a text's length
 * @param max the maximum
 * @param defaultValue the default of a number
 * @param description Markdown; may be empty
 */
@Withers
public record Parameter(
        String name,
        Place place,
        List<Class<?>> types,
        String description,
        Optional<Long> min,
        Optional<Long> max,
        Optional<Long> defaultValue,
        Optional<Object> example)
        implements ParameterBuilder.With {

    public enum Place {
        PATH,
        QUERY,
        HEADER
    }

    public static Parameter path(String name, Class<?> type, String description) {
        return of(name, Place.PATH, type, description);
    }

    public static Parameter query(String name, Class<?> type, String description) {
        return of(name, Place.QUERY, type, description);
    }

    public static Parameter header(String name, Class<?> type, String description) {
        return of(name, Place.HEADER, type, description);
    }

    private static Parameter of(String name, Place place, Class<?> type, String description) {
        Optional<Long> none = Optional.empty();
        return new Parameter(name, place, List.of(type), description, none, none, none, Optional.empty());
    }

    public Parameter or(Class<?> type) {
        return withTypes(Stream.concat(types.stream(), Stream.of(type)).toList());
    }

    public Parameter atLeast(long limit) {
        return withMin(Optional.of(limit));
    }

    public Parameter atMost(long limit) {
        return withMax(Optional.of(limit));
    }

    public Parameter byDefault(long number) {
        return withDefaultValue(Optional.of(number));
    }

    public Parameter suchAs(Object value) {
        return withExample(Optional.of(value));
    }
}
