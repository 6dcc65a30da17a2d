package io.matriarch.app.demo;

import io.matriarch.simulator.installation.LocalHost;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * The login of the demo's client. The password is printed on purpose: it protects only test rows on loopback addresses.
 *
 * @param port of PostgreSQL on every node
 */
record Login(int port) {

    static final String USER = "demo";
    static final String PASSWORD = "demo";
    static final String DATABASE = "demo";

    /** A connection to one node, with timeouts of one or two seconds. */
    Connection connect(LocalHost node) throws SQLException {
        return connect(node, 1, 2);
    }

    /** For work outside a measurement, which a busy machine may delay. */
    Connection connectUnhurried(LocalHost node) throws SQLException {
        return connect(node, 30, 30);
    }

    private Connection connect(LocalHost node, int connectSeconds, int answerSeconds) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", USER);
        properties.setProperty("password", PASSWORD);
        properties.setProperty("ApplicationName", "matriarch-demo");
        properties.setProperty("connectTimeout", Integer.toString(connectSeconds));
        properties.setProperty("loginTimeout", Integer.toString(answerSeconds));
        properties.setProperty("socketTimeout", Integer.toString(answerSeconds));
        properties.setProperty("tcpKeepAlive", "true");
        // The first handshake of a JVM can outlast these timeouts, and would count as an outage.
        properties.setProperty("sslmode", "disable");
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/%s".formatted(node.address(), port, DATABASE), properties);
    }

    /** A connection string with which psql finds the primary. */
    String url(List<LocalHost> nodes) {
        var hosts = nodes.stream().map(node -> node.address() + ":" + port).collect(Collectors.joining(","));
        return "postgresql://%s:%s@%s/%s?target_session_attrs=read-write".formatted(USER, PASSWORD, hosts, DATABASE);
    }
}
