package io.matriarch.http.internal.route;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A value in the path, the query or a header of a request.
 *
 * @param types the types that it is parsed as; usually one
 * @param least the minimum of a number, or of a text's length
 * @param most the maximum
 * @param usual the default of a number
 * @param description Markdown; may be empty
 */
public record Parameter(
        String name,
        Place place,
        List<Class<?>> types,
        String description,
        Optional<Long> least,
        Optional<Long> most,
        Optional<Long> usual,
        Optional<Object> example) {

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
        var all = Stream.concat(types.stream(), Stream.of(type)).toList();
        return new Parameter(name, place, all, description, least, most, usual, example);
    }

    public Parameter atLeast(long limit) {
        return new Parameter(name, place, types, description, Optional.of(limit), most, usual, example);
    }

    public Parameter atMost(long limit) {
        return new Parameter(name, place, types, description, least, Optional.of(limit), usual, example);
    }

    public Parameter byDefault(long number) {
        return new Parameter(name, place, types, description, least, most, Optional.of(number), example);
    }

    public Parameter suchAs(Object value) {
        return new Parameter(name, place, types, description, least, most, usual, Optional.of(value));
    }
}
