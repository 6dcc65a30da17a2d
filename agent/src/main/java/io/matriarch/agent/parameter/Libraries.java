package io.matriarch.agent.parameter;

import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The libraries that a server preloads. It does not start if one is missing, so those that the host lacks are left out.
 */
public final class Libraries {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    /** Any user may set it, so PostgreSQL loads these only from its plugins directory. */
    private static final String LOCAL_PRELOAD = "local_preload_libraries";

    private static final List<String> LISTS =
            List.of("shared_preload_libraries", "session_preload_libraries", LOCAL_PRELOAD);
    private static final String LIBDIR = "$libdir/";
    private static final Pattern COMMA = Pattern.compile(",");

    private final Sql sql;
    private volatile @Nullable Place place;

    public Libraries(Sql sql) {
        this.sql = sql;
    }

    /** The server's library directory; empty if dynamic_library_path was changed. */
    private record Place(Optional<Path> directory) {}

    /**
     * Parameters that a server can start with.
     *
     * @param missing the libraries that were left out
     */
    record Loadable(SortedMap<String, String> parameters, List<String> missing) {}

    /** Asks a running server for its library directory. Until one answers, that of its binaries is used. */
    void askServer() {
        sql.ask(QUERY_TIMEOUT, Libraries::directory).toOptional().ifPresent(answer -> place = new Place(answer));
    }

    void forgetServer() {
        place = null;
    }

    private static Optional<Path> directory(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT setting FROM pg_catalog.pg_config"
                        + " WHERE name = 'PKGLIBDIR' AND current_setting('dynamic_library_path') = '$libdir'")) {
            return row.next() ? Optional.of(Path.of(row.getString(1))) : Optional.empty();
        }
    }

    /** Whether any are declared. */
    static boolean areIn(SortedMap<String, String> parameters) {
        return LISTS.stream().anyMatch(list -> parameters.containsKey(list));
    }

    /** The same parameters without the missing libraries. */
    Loadable of(SortedMap<String, String> parameters, Programs programs) {
        var known = place;
        var directory = known == null ? programs.libraries() : known.directory();
        var rest = new TreeMap<>(parameters);
        var missing = new ArrayList<String>();
        if (directory.isPresent() && !parameters.containsKey("dynamic_library_path")) {
            for (var list : LISTS) {
                var declared = namesIn(parameters.getOrDefault(list, ""));
                var place = list.equals(LOCAL_PRELOAD) ? directory.get().resolve("plugins") : directory.get();
                var there = declared.stream()
                        .filter(library -> isThere(place, directory.get(), library))
                        .toList();
                if (there.size() < declared.size()) {
                    rest.put(list, String.join(", ", there));
                    declared.stream()
                            .filter(library -> !there.contains(library))
                            .forEach(missing::add);
                }
            }
        }
        return new Loadable(rest, missing);
    }

    /** Whether a parameter is a list that has one of these. */
    static boolean names(String parameter, String value, List<String> libraries) {
        return LISTS.contains(parameter) && namesIn(value).stream().anyMatch(libraries::contains);
    }

    /** The libraries of that list that come with these programs. */
    static String installed(String list, Programs programs) {
        return programs.libraries().stream()
                .flatMap(directory -> namesIn(list).stream().filter(name -> isThere(directory, directory, name)))
                .collect(Collectors.joining(", "));
    }

    private static List<String> namesIn(String list) {
        return COMMA.splitAsStream(list)
                .map(word -> word.strip().replace("\"", ""))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** @param place of libraries without a path */
    private static boolean isThere(Path place, Path directory, String library) {
        var file = library.startsWith(LIBDIR)
                ? directory.resolve(library.substring(LIBDIR.length()))
                : place.resolve(library);
        return Files.exists(file) || Files.exists(file.resolveSibling(file.getFileName() + ".so"));
    }
}
