package io.matriarch.core.service;

import io.burt.jmespath.Expression;
import io.burt.jmespath.JmesPathException;
import io.burt.jmespath.jcf.JcfRuntime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * A JMESPath expression that selects members by their variables, such as {@code [? pg_role == `offline` || pg_offline_query ]}.
 *
 * @see <a href="https://jmespath.org/specification.html">JMESPath</a>
 */
public final class Selector {

    /** Words in backticks are text for Ansible's JMESPath; the specification wants them quoted there. */
    private static final Pattern BARE_WORD =
            Pattern.compile("`\\s*(?!(?:true|false|null)\\s*`)([A-Za-z_][^`\"]*?)\\s*`");

    private static final JcfRuntime RUNTIME = new JcfRuntime();

    /** An agent needs its services' selectors at each change of primary, and parsing is slow. */
    private static final Map<String, Selector> PARSED = new ConcurrentHashMap<>();

    private static final int MOST_PARSED = 256;

    private final Expression<Object> expression;

    private Selector(Expression<Object> expression) {
        this.expression = expression;
    }

    /**
     * Parses an expression.
     *
     * @throws IllegalArgumentException if it is malformed; the message says where
     */
    public static Selector parse(String text) {
        if (PARSED.size() >= MOST_PARSED) {
            PARSED.clear();
        }
        return PARSED.computeIfAbsent(text, Selector::compile);
    }

    private static Selector compile(String text) {
        try {
            return new Selector(RUNTIME.compile(BARE_WORD.matcher(text).replaceAll("`\"$1\"`")));
        } catch (JmesPathException malformed) {
            throw new IllegalArgumentException(String.valueOf(malformed.getMessage()), malformed);
        }
    }

    /** The {@code members} that it selects; empty if its result is not a list of members. */
    List<Map<String, Object>> select(List<Map<String, Object>> members) {
        return expression.search(members) instanceof List<?> found
                ? members.stream().filter(found::contains).toList()
                : List.of();
    }
}
