package io.matriarch.agent.logical;

import com.google.common.hash.Hashing;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;

/** A database that is reached over TCP, by this process and by PostgreSQL's programs. */
record Login(LinkSource where, Secret password, String side) {

    /** Of a link's roles. Every member can derive it, so it is stored nowhere. */
    static Secret passwordOf(ServerSettings settings, OperationId link) {
        return new Secret(digest(settings.postgresPassword().value() + " " + link.value()));
    }

    static String digest(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    Login in(String database) {
        return new Login(where.in(database), password, side);
    }

    Login as(String user) {
        return new Login(where.as(user), password, side);
    }

    Session open() throws IOException {
        return open(new Properties());
    }

    /** A session that also takes the commands of the replication protocol. */
    Session openForReplication() throws IOException {
        var properties = new Properties();
        properties.setProperty("replication", "database");
        return open(properties);
    }

    private Session open(Properties properties) throws IOException {
        properties.setProperty("user", where.user());
        properties.setProperty("password", password.value());
        properties.setProperty("sslmode", where.sslMode().word());
        where.rootCertificate().ifPresent(file -> properties.setProperty("sslrootcert", file));
        properties.setProperty("ApplicationName", "matriarch");
        properties.setProperty("connectTimeout", "10");
        properties.setProperty("socketTimeout", "10");
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("assumeMinServerVersion", "10");
        properties.setProperty("maxResultBuffer", "64M");
        var database =
                URLEncoder.encode(where.database(), StandardCharsets.UTF_8).replace("+", "%20");
        return Session.remote("jdbc:postgresql://%s/%s".formatted(where.server(), database), properties, side);
    }

    /** For libpq, without the password. It is kept from the files in {@code ~/.postgresql}. */
    String conninfo(Path passwordFile) {
        var none = passwordFile.resolveSibling("none").toString();
        return "host=%s port=%d dbname=%s user=%s passfile=%s sslmode=%s sslrootcert=%s sslcert=%s sslcrl=%s connect_timeout=10"
                .formatted(
                        Quoting.connectionValue(where.host()),
                        where.port(),
                        Quoting.connectionValue(where.database()),
                        Quoting.connectionValue(where.user()),
                        Quoting.connectionValue(passwordFile.toString()),
                        where.sslMode().word(),
                        Quoting.connectionValue(where.rootCertificate().orElse(none)),
                        Quoting.connectionValue(none),
                        Quoting.connectionValue(none));
    }

    String passwordLine() {
        return "%s:%d:*:%s:%s\n"
                .formatted(
                        Quoting.passwordField(where.host()),
                        where.port(),
                        Quoting.passwordField(where.user()),
                        Quoting.passwordField(password.value()));
    }
}
