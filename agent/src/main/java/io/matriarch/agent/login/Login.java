package io.matriarch.agent.login;

import io.matriarch.agent.sql.UnixSocketFactory;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/** One new connection. Without a password it ends, as accepted, where the server asks for one. */
public final class Login {

    private final String server;
    private final Properties properties = new Properties();

    /** Work on an open connection. */
    @FunctionalInterface
    interface Session {
        void use(Connection connection) throws SQLException;
    }

    private Login(String server, String user, Duration timeout) {
        this.server = server;
        var seconds = Long.toString(Math.max(1, timeout.toSeconds()));
        properties.setProperty("user", user);
        properties.setProperty("password", "");
        properties.setProperty("authenticationPluginClassName", NoPassword.class.getName());
        properties.setProperty("connectTimeout", seconds);
        properties.setProperty("socketTimeout", seconds);
        properties.setProperty("ApplicationName", "matriarch");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("assumeMinServerVersion", "14");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("sslmode", "disable");
    }

    public static Login overTcp(NodeAddress address, int port, String user, Duration timeout) {
        return new Login(address.inUrl() + ":" + port, user, timeout).with("localSocketAddress", address.value());
    }

    static Login overSocket(Path socket, String user, Duration timeout) {
        return new Login("127.0.0.1", user, timeout)
                .with("socketFactory", UnixSocketFactory.class.getName())
                .with("socketFactoryArg", socket.toString());
    }

    /** Sets a property of the JDBC driver. */
    public Login with(String name, String value) {
        properties.setProperty(name, value);
        return this;
    }

    Login with(Secret password) {
        if (!password.isHash()) {
            properties.remove("authenticationPluginClassName");
            properties.setProperty("password", password.value());
        }
        return this;
    }

    public LoginResult to(String database) {
        return to(database, _ -> {});
    }

    LoginResult to(String database, Session session) {
        var name = URLEncoder.encode(database, StandardCharsets.UTF_8).replace("+", "%20");
        try (var connection = DriverManager.getConnection("jdbc:postgresql://" + server + "/" + name, properties)) {
            session.use(connection);
            return new LoginResult.Accepted();
        } catch (SQLException failure) {
            return LoginResult.of(failure);
        }
    }
}
