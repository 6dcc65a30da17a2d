package io.matriarch.protocol.logical;

import java.util.List;
import java.util.stream.Stream;

/**
 * Something that an operator has to know about a link.
 *
 * @param blocks whether it is an obstacle, and no mere warning
 * @param sql the statements that remove it
 */
public record LinkFinding(boolean blocks, String message, List<String> sql) {

    public LinkFinding {
        sql = List.copyOf(sql);
    }

    public static LinkFinding obstacle(String message, String... sql) {
        return new LinkFinding(true, message, List.of(sql));
    }

    public static LinkFinding warning(String message) {
        return new LinkFinding(false, message, List.of());
    }

    /** For people. */
    public Stream<String> lines() {
        return Stream.concat(
                Stream.of((blocks ? "obstacle: " : "warning: ") + message),
                sql.stream().map("    %s;"::formatted));
    }
}
