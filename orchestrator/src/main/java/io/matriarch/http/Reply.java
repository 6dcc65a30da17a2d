package io.matriarch.http;

import java.util.List;
import java.util.stream.Stream;

/**
 * A response of a route that is not a problem.
 *
 * @param description Markdown
 * @param contents one for each media type; none if it has no body
 */
record Reply(int status, String description, List<Content> contents, List<Parameter> headers) {

    static final String JSON = "application/json";

    /** @param isList whether the body is an array of {@code type} */
    record Content(String mediaType, Class<?> type, boolean isList) {}

    static Reply json(int status, Class<?> type, String description) {
        return empty(status, description).or(new Content(JSON, type, false));
    }

    static Reply list(Class<?> type, String description) {
        return empty(200, description).or(new Content(JSON, type, true));
    }

    static Reply text(String mediaType, String description) {
        return empty(200, description).orText(mediaType);
    }

    static Reply file(String description) {
        return empty(200, description).or(new Content("application/octet-stream", byte[].class, false));
    }

    static Reply empty(int status, String description) {
        return new Reply(status, description, List.of(), List.of());
    }

    Reply orText(String mediaType) {
        return or(new Content(mediaType, String.class, false));
    }

    private Reply or(Content content) {
        var all = Stream.concat(contents.stream(), Stream.of(content)).toList();
        return new Reply(status, description, all, headers);
    }

    Reply withHeaders(Parameter... all) {
        return new Reply(status, description, contents, List.of(all));
    }
}
