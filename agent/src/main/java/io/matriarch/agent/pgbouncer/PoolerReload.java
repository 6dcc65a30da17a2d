package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.config.PoolerVersion;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.protocol.sidecar.PoolerSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The files and commands that bring a running PgBouncer to another configuration without freeing a pool.
 *
 * <p>PgBouncer (1.18 to 1.25) frees a database's pools on {@code KILL}, and on a {@code RELOAD} that no longer finds the database. It
 * overlooks clients that are still authenticating, although they point to a pool already. These are never answered, or join the next pool at
 * that memory address, which can be another user's. So a removed database stays in the file for as long as the process runs, disabled and
 * without a server.
 *
 * @param loaded the rows of {@code SHOW DATABASES}
 */
public record PoolerReload(Sidecar wanted, List<SortedMap<String, String>> loaded) {

    /** As a socket directory: no server can ever listen there. */
    private static final String NO_SERVER = "host=/dev/null";

    private static final Pattern SINCE_1_21 =
            Pattern.compile("(?m)^max_prepared_statements = \\d+\n|^peer_id = \\d+\n\\[peers\\]\n(?s:.*)");

    private static final String CONSOLE_DATABASE = "pgbouncer";

    /** @param users the rows of {@code SHOW USERS}; one that has lost its line would keep its mode */
    public SortedMap<String, String> files(List<SortedMap<String, String>> users) {
        var header = "\n" + Pgbouncer.DATABASES + "\n";
        var placeholders = removed().stream()
                .map(name -> PoolerSpec.canBeNamed(name) ? name : "'" + name + "'")
                .map(key -> key + " = " + NO_SERVER + "\n")
                .collect(Collectors.joining());
        var files = new TreeMap<>(wanted.files());
        var declared = configuration().split("\n\\[users]\n", 2);
        var resets = users.stream()
                .filter(row -> !row.getOrDefault("pool_mode", "").isEmpty())
                .map(PoolerReload::name)
                .filter(PoolerSpec::canBeNamed)
                .filter(name -> declared[declared.length - 1].lines().noneMatch(line -> line.startsWith(name + " =")))
                .map(name -> "%s = max_user_connections=%d\n".formatted(name, Pgbouncer.INHERITED))
                .collect(Collectors.joining());
        files.put(
                Pgbouncer.CONFIGURATION,
                String.join("\n[users]\n" + resets, declared).replace(header, header + placeholders));
        return files;
    }

    /** Leaves out what that version does not know. It would stop reading there, and keep its built-in defaults for the rest. */
    public static SortedMap<String, String> forVersion(PoolerVersion version, SortedMap<String, String> files) {
        var supported = new TreeMap<>(files);
        if (!version.tracksPreparedStatements()) {
            supported.computeIfPresent(
                    Pgbouncer.CONFIGURATION,
                    (_, text) -> SINCE_1_21.matcher(text).replaceAll(""));
        }
        return supported;
    }

    /**
     * Those rows of {@code SHOW POOLS} whose mode the reload changes. Their server connections then have to be renewed, because
     * they hold the state of other clients.
     */
    public List<SortedMap<String, String>> changingMode(List<SortedMap<String, String>> pools) {
        var configured = configured();
        return pools.stream()
                .filter(pool -> configured.contains(pool.get("database")))
                .filter(pool -> !modeIn(Pattern.quote(pool.getOrDefault("user", "")) + " = pool_mode=")
                        .or(() -> modeIn(Pattern.quote(pool.getOrDefault("database", "")) + " = host=.* pool_mode="))
                        .or(() -> modeIn("pool_mode = "))
                        .equals(Optional.ofNullable(pool.get("pool_mode"))))
                .toList();
    }

    /**
     * The server connections that transaction pools have in use while they become session pools, and those of {@code earlier} that still exist.
     *
     * @param servers the rows of {@code SHOW SERVERS}
     */
    public List<String> usedServers(
            List<SortedMap<String, String>> pools, List<SortedMap<String, String>> servers, List<String> earlier) {
        var changing = changingMode(pools).stream()
                .filter(pool -> !SessionQueue.isOfSessions(pool))
                .map(pool -> fields(pool, "database", "user"))
                .toList();
        return servers.stream()
                .filter(server -> earlier.contains(fields(server, "ptr", "connect_time"))
                        || ("active".equals(server.get("state"))
                                && changing.contains(fields(server, "database", "user"))))
                .map(server -> fields(server, "ptr", "connect_time"))
                .toList();
    }

    private static String fields(SortedMap<String, String> row, String first, String second) {
        return row.get(first) + "\n" + row.get(second);
    }

    /** Renews the server connections of those pools' databases alone. */
    public static List<String> reconnect(List<SortedMap<String, String>> pools) {
        return pools.stream()
                .map(pool -> PoolerConsole.RECONNECT + " " + quoted(pool.getOrDefault("database", "")))
                .distinct()
                .toList();
    }

    private Optional<String> modeIn(String startOfLine) {
        return Pattern.compile("(?m)^" + startOfLine + "(\\w+)")
                .matcher(configuration())
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    /** A database is disabled whenever it has no server, because a login would wait for one. */
    public List<String> commands() {
        var commands = new ArrayList<String>();
        removed().forEach(name -> commands.add("DISABLE " + quoted(name)));
        commands.add("RELOAD");
        loaded.stream()
                .filter(row -> "1".equals(row.get("disabled")))
                .map(PoolerReload::name)
                .filter(configured()::contains)
                .forEach(name -> commands.add("ENABLE " + quoted(name)));
        return commands;
    }

    private List<String> removed() {
        var configured = configured();
        return loaded.stream()
                .map(PoolerReload::name)
                .filter(name -> !name.equals(CONSOLE_DATABASE) && !configured.contains(name))
                .toList();
    }

    private List<String> configured() {
        return configuration()
                .lines()
                .dropWhile(line -> !line.equals(Pgbouncer.DATABASES))
                .skip(1)
                .takeWhile(line -> !line.startsWith("["))
                .map(line -> line.substring(0, line.indexOf(" = ")))
                .toList();
    }

    private String configuration() {
        return wanted.files().getOrDefault(Pgbouncer.CONFIGURATION, "");
    }

    private static String name(SortedMap<String, String> row) {
        return row.getOrDefault("name", "");
    }

    /** Only where necessary: on the console, quotes count towards the 63 bytes of a name. */
    private static String quoted(String name) {
        return name.matches("\\w+") ? name : '"' + name.replace("\"", "\"\"") + '"';
    }
}
