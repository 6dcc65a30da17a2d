package io.matriarch.app.system;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Clients of one service that ask it all the time, each on one connection until that breaks, and remember what became of it. */
final class ServiceClients implements AutoCloseable {

    /** Answers with the instance that the service has led to. */
    static final String READ = "select current_setting('cluster_name')";

    /** The same, of one that accepts writes. */
    static final String WRITE = "insert into seen default values returning current_setting('cluster_name')";

    private static final Duration PERIOD = Duration.ofMillis(20);

    private final String url;
    private final String question;
    private final int count;
    private final List<Thread> threads;
    private final Map<Integer, Answer> answers = new ConcurrentHashMap<>();
    private final List<Failure> failures = new CopyOnWriteArrayList<>();
    private volatile boolean running = true;

    private record Answer(Instant asked, String server) {}

    /**
     * A client was told that something is wrong.
     *
     * @param server whom its connection had led to; empty when it was just about to get one
     */
    record Failure(Instant at, String server, String why) {}

    ServiceClients(String url, String question, int count) {
        this.url = url;
        this.question = question;
        this.count = count;
        threads = IntStream.range(0, count)
                .mapToObj(client -> Thread.ofVirtual().start(() -> run(client)))
                .toList();
    }

    private void run(int client) {
        while (running) {
            var server = "";
            try (var connection = connect(url, "live")) {
                while (running) {
                    var asked = Instant.now();
                    server = ask(connection, question);
                    answers.put(client, new Answer(asked, server));
                    LockSupport.parkNanos(PERIOD.toNanos());
                }
            } catch (SQLException e) {
                failures.add(new Failure(Instant.now(), server, String.valueOf(e.getMessage())));
                LockSupport.parkNanos(PERIOD.toNanos());
            }
        }
    }

    /** With the patience of a client that sets no limits. */
    static Connection connect(String url, String user) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("password", user);
        properties.setProperty("sslmode", "disable");
        properties.setProperty("gssEncMode", "disable");
        // A pooler gives each transaction to another session, which knows no prepared statement.
        properties.setProperty("preferQueryMode", "simple");
        return DriverManager.getConnection(url, properties);
    }

    static String ask(Connection connection, String question) throws SQLException {
        try (var statement = connection.createStatement();
                var answer = statement.executeQuery(question)) {
            answer.next();
            return answer.getString(1);
        }
    }

    /** Whether each of them has asked something after that moment, and was answered by one of these. */
    boolean areServedSince(Instant moment, Set<String> servers) {
        return answers.size() == count
                && answers.values().stream()
                        .allMatch(answer -> answer.asked().isAfter(moment) && servers.contains(answer.server()));
    }

    List<Failure> failures() {
        return new ArrayList<>(failures);
    }

    @Override
    public void close() {
        running = false;
        for (var thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
