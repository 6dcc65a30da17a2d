package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads {@code pg_extensions}. An item is an extension name, a package name, or a package group, which only Pigsty can
 * resolve.
 */
final class ExtensionReader {

    static final String KEY = "pg_extensions";

    private static final String RULE = "pg_extensions must be a list of extensions, such as [ pg_repack, postgis ]";
    private static final String VERSION = "(?:\\$\\{pg_version}|\\$v|\\d{2})";

    /** {@code postgresql-15-repack} and {@code pg_repack_15*}. */
    private static final Pattern OF_PACKAGES = Pattern.compile("^postgresql-%1$s-|_%1$s\\*?$".formatted(VERSION));

    private static final Pattern GROUP = Pattern.compile("(?:pg%s|pgsql)-[a-z]+".formatted(VERSION));
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?");

    private ExtensionReader() {}

    /** Absent when there are none. */
    static Optional<List<String>> read(HostVariables host, TypedReader reader) {
        var names = new TreeSet<String>();
        var groups = new ArrayList<String>();
        for (var item : host.get(KEY).map(at -> items(at, reader)).orElse(List.of())) {
            var words = reader.text(item, RULE).stream()
                    .flatMap(text -> Stream.of(text.strip().split("[\\s,]+")))
                    .filter(word -> !word.isEmpty())
                    .toList();
            for (var word : words) {
                var name = OF_PACKAGES.matcher(word).replaceAll("");
                if (GROUP.matcher(word).matches()) {
                    groups.add(word);
                } else if (NAME.matcher(name).matches()) {
                    names.add(name);
                } else {
                    reader.refuse(item, RULE);
                }
            }
        }
        if (!groups.isEmpty()) {
            reader.findings()
                    .adjusted(
                            host.get(KEY).orElseThrow(),
                            "%s are package groups of another repository and are not installed; list the extensions by name"
                                    .formatted(String.join(", ", groups)));
        }
        return Optional.of(List.copyOf(names)).filter(some -> !some.isEmpty());
    }

    private static List<Value> items(Value at, TypedReader reader) {
        return at.text().isPresent() ? List.of(at) : reader.list(at, RULE);
    }
}
