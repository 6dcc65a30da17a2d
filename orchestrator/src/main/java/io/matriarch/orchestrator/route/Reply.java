package io.matriarch.orchestrator.route;

import java.util.List;
import java.util.stream.Stream;

/**
 * A response of a route that is not a problem.
 *
 * @param description Markdown
 * @param contents one for each media type; none if it has no body
 */
public record Reply(int status, String description, List<Content> contents, List<Parameter> headers) {

    public static final String JSON = "application/json";

    /** @param isList whether the body is an array of {@code type} */
    public record Content(String mediaType, Class<?> type, boolean isList) {}

    public static Reply json(int status, Class<?> type, String description) {
        return empty(status, description).or(new Content(JSON, type, false));
    }

    public static Reply list(Class<?> type, String description) {
        return empty(200, description).or(new Content(JSON, type, true));
    }

    public static Reply text(String mediaType, String description) {
        return empty(200, description).orText(mediaType);
    }

    public static Reply file(String description) {
        return empty(200, description).or(new Content("application/octet-stream", byte[].class, false));
    }

    public static Reply empty(int status, String description) {
        return new Reply(status, description, List.of(), List.of());
    }

    public Reply orText(String mediaType) {
        return or(new Content(mediaType, String.class, false));
    }

    private Reply or(Content content) {
        var all = Stream.concat(contents.stream(), Stream.of(content)).toList();
        return new Reply(status, description, all, headers);
    }

    public Reply withHeaders(Parameter... all) {
        return new Reply(status, description, contents, List.of(all));
    }
}
