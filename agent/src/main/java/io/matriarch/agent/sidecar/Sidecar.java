package io.matriarch.agent.sidecar;

import com.google.common.hash.Hashing;
import java.util.regex.Pattern;
import io.matriarch.protocol.Withers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A program beside PostgreSQL as it shall run now. It works in a directory of its own, which holds its files.
 *
 * @param name also that of its directory
 * @param debianPackage what to install where the program is missing; empty for a program that the inventory names
 * @param command it and its arguments, in the foreground; a path that is not absolute is below its directory
 * @param files text by name; may hold secrets, and nobody else can read them
 * @param check a command that exits with 0 when the files will do, run where they lie before they are taken; empty for none
 * @param reload how it takes over files that have changed
 * @param probe how to see that it still does its work
 * @param orders what it is told while it runs, each time that this changes; it needs a socket for that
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
    static final String ENVIRONMENT = "environment";

    /**
     * The agent's own command for PgBouncer: PAUSE before any reload, without waiting for transactions. A pooler with
     * this command is not started, because it would start unpaused.
     */
    static final String HOLD = "HOLD";

    private static final Pattern BIND = Pattern.compile("(?m)^ +bind (\\S+):(\\d+)");

    public Sidecar {
        orders = List.copyOf(orders);
        command = List.copyOf(command);
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
        check = List.copyOf(check);
    }

    /** How a running program takes over files that have changed. */
    public sealed interface Reload {

        /** It is stopped and started again. */
        record Restart() implements Reload {}

        /** It is sent a signal, such as HUP. */
        record Signal(String name) implements Reload {}

        /**
         * It is sent a signal, and what it knows is handed on to the process that takes over.
         *
         * @param socket where it takes commands, below its directory
         * @param master where it takes commands for processes that have handed on, too
         * @param corrections commands that come before the question: what it knows and the changed files say otherwise
         * @param question the command whose answer is handed on
         * @param keptIn the file in which the next process looks for it; what that says of more servers counts for them
         * @param served how it shows that the changed files are what it goes by
         */
        record Dialogue(
                String socket,
                String master,
                List<String> corrections,
                String question,
                String keptIn,
                String signal,
                Proof served)
                implements Reload {

            public Dialogue {
                corrections = List.copyOf(corrections);
            }
        }

        /**
         * It is told so on its console, which speaks PostgreSQL's protocol, and its orders after that.
         *
         * @param listens the addresses that it listens on, from its start to its end
         */
        record Console(String socket, String listens) implements Reload {}
    }

    /** A command, and a line that is in its answer when what is to be proven holds. */
    public record Proof(String question, String line) {}

    /**
     * A question that the program answers with anything at all while it is well.
     *
     * @param question what is sent after connecting; one character, one byte
     */
    public record Probe(String address, int port, String question) {

        /** Answered by whatever speaks HTTP. */
        public static Probe http(String address, int port, String path) {
            return new Probe(address, port, "GET %s HTTP/1.0\r\n\r\n".formatted(path));
        }

        /** Answered by whatever speaks PostgreSQL's protocol: whether it takes GSSAPI encryption. An offer of TLS that is left unused would be logged. */
        public static Probe postgres(String address, int port) {
            return new Probe(address, port, "\0\0\0\10\4\322\26\60");
        }
    }

    /** Tells one configuration from another; nothing of it can be read from that. */
    String fingerprint() {
        return digest(command.toString() + files);
    }

    static String digest(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    /** Where it listens for TCP connections. */
    List<InetSocketAddress> endpoints() {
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

    /** The same before it has been told anything. */
    Sidecar untold() {
        return withOrders(List.of());
    }

    /** Variables of its environment. */
    SortedMap<String, String> environment() {
        var variables = new TreeMap<String, String>();
        files.getOrDefault(ENVIRONMENT, "")
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> variables.put(pair[0], pair[1]));
        return variables;
    }

    /** Whether nothing but its orders differs. */
    boolean isConfiguredAs(Sidecar other) {
        return command.equals(other.command) && files.equals(other.files);
    }

    /** Whether another configuration of the same program can take over without a restart. */
    boolean canBecome(Sidecar other) {
        return command.equals(other.command)
                && other.reloads()
                && !(other.reload instanceof Reload.Console && !other.reload.equals(reload));
    }

    /** Whether it takes over changed files while it runs. */
    boolean reloads() {
        return switch (reload) {
            case Reload.Restart _ -> false;
            case Reload.Signal _, Reload.Dialogue _, Reload.Console _ -> true;
        };
    }

    @Override
    public String toString() {
        return name;
    }

    /** Empty for any other program. */
    private List<InetSocketAddress> haproxyBinds() {
        return BIND.matcher(files.getOrDefault("haproxy.cfg", ""))
                .results()
                .map(bind ->
                        new InetSocketAddress(InetAddress.ofLiteral(bind.group(1)), Integer.parseInt(bind.group(2))))
                .toList();
    }
}
