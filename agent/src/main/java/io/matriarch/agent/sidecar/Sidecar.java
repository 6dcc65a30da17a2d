package io.matriarch.agent.sidecar;

import com.google.common.hash.Hashing;
import io.matriarch.protocol.value.Withers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The desired state of a program that runs beside PostgreSQL. It works in a directory of its own, which holds its
 * files.
 *
 * @param name also that of its directory
 * @param debianPackage what to install where the program is missing; empty for a program that the inventory names
 * @param command the program and its arguments, to run in the foreground; a relative path is in its directory
 * @param files text by file name; they may hold secrets, so only their owner can read them
 * @param check a command that validates the files before they are put in place, and exits with 0 if they are valid;
 *     empty for none
 * @param reload how it loads changed files
 * @param probe how to check that it still responds
 * @param orders commands for its socket, which are sent whenever they change
 */
@Withers
public record Sidecar(
        String name,
        String debianPackage,
        List<String> command,
        SortedMap<String, String> files,
        List<String> check,
        Reload reload,
        Optional<Probe> probe,
        List<String> orders)
        implements SidecarBuilder.With {

    /** The file whose lines, such as {@code NAME=value}, are variables of the program's environment. */
    public static final String ENVIRONMENT = "environment";

    /**
     * The agent's own command for PgBouncer: PAUSE before any reload, without waiting for transactions. A pooler with
     * this command is not started, because it would start unpaused.
     */
    public static final String HOLD = "HOLD";

    private static final Pattern BIND = Pattern.compile("(?m)^ +bind (\\S+):(\\d+)");

    public Sidecar {
        orders = List.copyOf(orders);
        command = List.copyOf(command);
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
        check = List.copyOf(check);
    }

    /** How a running program loads changed files. */
    public sealed interface Reload {

        /** It is stopped and started again. */
        record Restart() implements Reload {}

        /** It is sent a signal, such as HUP. */
        record Signal(String name) implements Reload {}

        /**
         * HAProxy's way: a signal starts a new worker, which loads the state of the old one from a file.
         *
         * @param socket the admin socket in its directory
         * @param master the master socket, which also reaches old workers
         * @param corrections commands that align the running state with the changed files before it is saved
         * @param question the command that prints the state
         * @param keptIn the file that the next worker loads; its lines for further servers are kept
         * @param served shows that the changed files are in force
         */
        record MasterWorker(
                String socket,
                String master,
                List<String> corrections,
                String question,
                String keptIn,
                String signal,
                Proof served)
                implements Reload {

            public MasterWorker {
                corrections = List.copyOf(corrections);
            }
        }

        /**
         * PgBouncer's way: commands on its console, followed by the sidecar's orders.
         *
         * @param listens its listen addresses, which only a restart can change
         */
        record Console(String socket, String listens) implements Reload {}
    }

    /** A command, and a line that its answer has to contain. */
    public record Proof(String question, String line) {}

    /**
     * A request to which a healthy program sends any response.
     *
     * @param question what is sent after connecting; one character, one byte
     */
    public record Probe(String address, int port, String question) {

        /** For any HTTP server. */
        public static Probe http(String address, int port, String path) {
            return new Probe(address, port, "GET %s HTTP/1.0\r\n\r\n".formatted(path));
        }

        /**
         * A GSSENCRequest, which any server of PostgreSQL's protocol answers. An SSLRequest without a handshake would
         * be logged.
         */
        public static Probe postgres(String address, int port) {
            return new Probe(address, port, "\0\0\0\10\4\322\26\60");
        }
    }

    /** A digest of the configuration, which reveals none of its secrets. */
    public String fingerprint() {
        return digest(command.toString() + files);
    }

    public static String digest(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    /** Where it listens for TCP connections. */
    public List<InetSocketAddress> endpoints() {
        var endpoints = new LinkedHashSet<>(haproxyBinds());
        probe.ifPresent(probed -> {
            var addresses = reload instanceof Reload.Console pooler
                    ? pooler.listens().replace("*", "0.0.0.0,::")
                    : probed.address();
            for (var address : addresses.split(",", -1)) {
                endpoints.add(new InetSocketAddress(InetAddress.ofLiteral(address.strip()), probed.port()));
            }
        });
        return List.copyOf(endpoints);
    }

    public Sidecar withoutOrders() {
        return withOrders(List.of());
    }

    /** Variables of its environment. */
    public SortedMap<String, String> environment() {
        var variables = new TreeMap<String, String>();
        files.getOrDefault(ENVIRONMENT, "")
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> variables.put(pair[0], pair[1]));
        return variables;
    }

    /** Whether nothing but its orders differs. */
    public boolean isConfiguredAs(Sidecar other) {
        return command.equals(other.command) && files.equals(other.files);
    }

    /** Whether another configuration of the same program can take over without a restart. */
    boolean canBecome(Sidecar other) {
        return command.equals(other.command)
                && other.reloads()
                && !(other.reload instanceof Reload.Console && !other.reload.equals(reload));
    }

    /** Whether it loads changed files without a restart. */
    boolean reloads() {
        return switch (reload) {
            case Reload.Restart _ -> false;
            case Reload.Signal _, Reload.MasterWorker _, Reload.Console _ -> true;
        };
    }

    @Override
    public String toString() {
        return name;
    }

    /** The addresses that haproxy.cfg binds; empty for any other program. */
    private List<InetSocketAddress> haproxyBinds() {
        return BIND.matcher(files.getOrDefault("haproxy.cfg", ""))
                .results()
                .map(bind ->
                        new InetSocketAddress(InetAddress.ofLiteral(bind.group(1)), Integer.parseInt(bind.group(2))))
                .toList();
    }
}
