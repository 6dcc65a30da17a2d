package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.access.HostAccess;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client for PgBouncer's console, with as much of PostgreSQL's protocol as commands like {@code PAUSE} need.
 *
 * @see <a href="https://www.postgresql.org/docs/15/protocol-message-formats.html">Message formats</a>
 */
public final class PoolerConsole {

    /** May log in only through the unix socket, without a password. */
    public static final String USER = HostAccess.CONSOLE_USER;

    /** Closes each server connection when its client gives it back. */
    public static final String RECONNECT = "RECONNECT";

    private static final Logger LOG = LoggerFactory.getLogger(PoolerConsole.class);
    private static final int PROTOCOL_3 = 3 << 16;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    /**
     * PAUSE answers when all transactions have ended, but is in force before that. So one long transaction blocks no
     * caller.
     */
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration SERVER_LOGINS = Duration.ofMillis(250);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    private final Path socket;
    private final Waiting waiting;

    public PoolerConsole(Path socket, Waiting waiting) {
        this.socket = socket;
        this.waiting = waiting;
    }

    /**
     * Runs the commands in order. A command without effect, such as a second PAUSE, is no failure.
     *
     * @param commands of which only the last may be {@code PAUSE}
     * @throws SocketTimeoutException if it is unknown whether all have taken effect
     */
    public void execute(List<String> commands) throws IOException {
        try (var channel = connect()) {
            for (var command : commands) {
                if (command.equals(Sidecar.HOLD)) {
                    hold(channel);
                    continue;
                }
                if (List.of("PAUSE", "RELOAD", RECONNECT).contains(command)) {
                    awaitServerLogins(channel);
                }
                send(channel, query(command));
                if (!command.equals("PAUSE")) {
                    answer(channel, command, COMMAND_TIMEOUT);
                } else if (!awaitReady(channel, waiting.deadline(PAUSE_TIMEOUT), new Table(_ -> false))) {
                    LOG.info("{} has not finished {} yet", socket, commands);
                }
            }
        }
    }

    /**
     * Queries that it has passed on to a paused pooler would keep {@code PAUSE} from answering. A second {@code PAUSE} is refused at once, which
     * shows that the first is in force.
     */
    private void hold(SocketChannel channel) throws IOException {
        awaitServerLogins(channel);
        try (var first = connect()) {
            send(first, query("PAUSE"));
            try (var second = connect()) {
                send(second, query("PAUSE"));
                answer(second, "PAUSE", QUESTION_TIMEOUT);
            }
        }
    }

    /** PgBouncer counts a server login that it cuts short as failed, and that pool then rejects queries until another login has succeeded. */
    private void awaitServerLogins(SocketChannel channel) throws IOException {
        var deadline = waiting.deadline(SERVER_LOGINS);
        do {
            send(channel, query("SHOW POOLS"));
        } while (answer(channel, "SHOW POOLS", COMMAND_TIMEOUT).rows.stream()
                        .anyMatch(pool -> !"0".equals(pool.get("sv_login")))
                && !deadline.hasPassed()
                && pause());
    }

    /**
     * The answer to a question such as {@code SHOW POOLS}: rows, by the names of the columns.
     *
     * @throws SocketTimeoutException when there is none in time
     */
    public List<SortedMap<String, String>> ask(String question) throws IOException {
        return ask(question, _ -> true);
    }

    /** Keeps only the wanted rows, because there can be one for each client. */
    public List<SortedMap<String, String>> ask(String question, Predicate<SortedMap<String, String>> wanted)
            throws IOException {
        try (var session = open()) {
            return session.ask(question, wanted);
        }
    }

    /** The answers to several questions, with one login. */
    public List<List<SortedMap<String, String>>> askAll(List<String> questions) throws IOException {
        var answers = new ArrayList<List<SortedMap<String, String>>>();
        try (var session = open()) {
            for (var question : questions) {
                answers.add(session.ask(question));
            }
        }
        return answers;
    }

    /** For frequent questions, because PgBouncer logs each login to its console. */
    public Session open() throws IOException {
        return new Session(connect());
    }

    /** One login. After a failure it has to be closed. */
    public final class Session implements Closeable {
        private final SocketChannel channel;

        private Session(SocketChannel channel) {
            this.channel = channel;
        }

        public List<SortedMap<String, String>> ask(String question) throws IOException {
            return ask(question, _ -> true);
        }

        public List<SortedMap<String, String>> ask(String question, Predicate<SortedMap<String, String>> wanted)
                throws IOException {
            send(channel, query(question));
            return answer(channel, question, QUESTION_TIMEOUT, new Table(wanted)).rows;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private Table answer(SocketChannel channel, String request, Duration timeout) throws IOException {
        return answer(channel, request, timeout, new Table(_ -> true));
    }

    private Table answer(SocketChannel channel, String request, Duration timeout, Table answer) throws IOException {
        if (!awaitReady(channel, waiting.deadline(timeout), answer)) {
            throw new SocketTimeoutException("%s does not respond to %s".formatted(socket, request));
        }
        return answer;
    }

    private SocketChannel connect() throws IOException {
        var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        try {
            channel.configureBlocking(false);
            send(channel, startup());
            answer(channel, "a login", LOGIN_TIMEOUT);
            return channel;
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Rows as they come in. */
    private static final class Table {

        /** The bytes of a column's description after its name. */
        private static final int REST_OF_COLUMN = 18;

        private final List<String> columns = new ArrayList<>();
        private final List<SortedMap<String, String>> rows = new ArrayList<>();
        private final Predicate<SortedMap<String, String>> wanted;

        Table(Predicate<SortedMap<String, String>> wanted) {
            this.wanted = wanted;
        }

        private void describe(ByteBuffer message) {
            columns.clear();
            for (var left = message.getShort(); left > 0; left--) {
                var start = message.position();
                while (message.get() != 0) {
                    // The name goes on.
                }
                columns.add(text(message.slice(start, message.position() - 1 - start)));
                message.position(message.position() + REST_OF_COLUMN);
            }
        }

        private void add(ByteBuffer message) {
            var row = new TreeMap<String, String>();
            for (var column : columns.subList(0, message.getShort())) {
                var length = message.getInt();
                if (length >= 0) {
                    row.put(column, text(message.slice(message.position(), length)));
                    message.position(message.position() + length);
                }
            }
            if (wanted.test(row)) {
                rows.add(row);
            }
        }

        private static String text(ByteBuffer bytes) {
            return StandardCharsets.UTF_8.decode(bytes).toString();
        }
    }

    private static ByteBuffer startup() {
        var body = text("user", USER, "database", USER, "");
        return ByteBuffer.allocate(2 * Integer.BYTES + body.length)
                .putInt(2 * Integer.BYTES + body.length)
                .putInt(PROTOCOL_3)
                .put(body)
                .flip();
    }

    private static ByteBuffer query(String command) {
        var body = text(command);
        return ByteBuffer.allocate(1 + Integer.BYTES + body.length)
                .put((byte) 'Q')
                .putInt(Integer.BYTES + body.length)
                .put(body)
                .flip();
    }

    private static byte[] text(String... words) {
        return (String.join("\0", words) + "\0").getBytes(StandardCharsets.UTF_8);
    }

    private static void send(SocketChannel channel, ByteBuffer message) throws IOException {
        while (message.hasRemaining()) {
            channel.write(message);
        }
    }

    /** Reads messages up to ReadyForQuery; false after the deadline. */
    private boolean awaitReady(SocketChannel channel, Deadline deadline, Table answer) throws IOException {
        while (true) {
            var head = read(channel, 1 + Integer.BYTES, deadline);
            if (head.isEmpty()) {
                return false;
            }
            var type = head.get().get();
            var body = read(channel, head.get().getInt() - Integer.BYTES, deadline);
            if (type == 'Z' || body.isEmpty()) {
                return body.isPresent();
            }
            switch (type) {
                case 'T' -> answer.describe(body.get());
                case 'D' -> answer.add(body.get());
                case 'E' -> LOG.debug("{}", StandardCharsets.UTF_8.decode(body.get()));
                default -> {}
            }
        }
    }

    private Optional<ByteBuffer> read(SocketChannel channel, int bytes, Deadline deadline) throws IOException {
        var buffer = ByteBuffer.allocate(bytes);
        while (channel.read(buffer) >= 0) {
            if (!buffer.hasRemaining()) {
                return Optional.of(buffer.flip());
            }
            if (deadline.hasPassed() || !pause()) {
                return Optional.empty();
            }
        }
        throw new EOFException(socket + " closed the connection");
    }

    private boolean pause() {
        try {
            waiting.pause().pause(POLL_INTERVAL);
            return true;
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Closing the result gives these settings the values that they have now. */
    Closeable restorerOf(List<String> settings) throws IOException {
        var commands = ask("SHOW CONFIG").stream()
                .filter(row -> settings.contains(row.getOrDefault("key", "")))
                .map(row -> "SET %s = '%s'".formatted(row.get("key"), row.get("value")))
                .toList();
        return () -> {
            // An interrupted thread cannot connect.
            var interrupted = Thread.interrupted();
            try {
                execute(commands);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        };
    }
}
