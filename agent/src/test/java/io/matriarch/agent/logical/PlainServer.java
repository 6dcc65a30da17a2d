package io.matriarch.agent.logical;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.runtime.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL that Matriarch does not manage. The superuser is trusted, and every other role needs its password. */
public final class PlainServer implements AutoCloseable {

    private final Path bin;
    private final Path directory;
    public final String address;
    public final int port;

    public PlainServer(Path bin, String address) throws IOException {
        this.bin = bin;
        this.address = address;
        port = FreePort.on(List.of(address)).orElseThrow();
        directory = Files.createTempDirectory(Path.of("/tmp"), "matriarch-source-");
        LocalServers.account().own(directory);
        run("initdb", "-N", "-U", "postgres", "-E", "UTF8", "--locale=C", "-D", "data");
        Files.writeString(
                directory.resolve("data/postgresql.conf"), """
                listen_addresses = '%s'
                port = %d
                unix_socket_directories = ''
                wal_level = logical
                max_prepared_transactions = 2
                max_replication_slots = 30
                shared_buffers = 64MB
                password_encryption = 'scram-sha-256'
                """.formatted(address, port), StandardOpenOption.APPEND);
        Files.writeString(
                directory.resolve("data/pg_hba.conf"),
                "host all postgres all trust\nhost postgres,template1 narrow all reject\nhost all all all scram-sha-256\n");
        start();
    }

    public void start() {
        run("pg_ctl", "-w", "-D", "data", "-l", "log", "start");
    }

    public void crash() {
        run("pg_ctl", "-w", "-D", "data", "-m", "immediate", "stop");
    }

    public void run(String program, String... arguments) {
        var words = Stream.concat(Stream.of(bin.resolve(program).toString()), Stream.of(arguments));
        var ran = new ProgramRunner(LocalServers.account(), directory).run(words.toList(), Duration.ofMinutes(5));
        if (!(ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded())) {
            throw new AssertionError(ran);
        }
    }

    public Connection connect(String database, String user, String password) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/%s?connectTimeout=3&socketTimeout=120".formatted(address, port, database),
                user,
                password);
    }

    /** As the superuser, also in a closed database. Returns the first column of the first statement. */
    public String sql(String database, String sql) {
        try (var connection = connect(database, "postgres", "")) {
            Sql.values(connection, "SET default_transaction_read_only = off");
            return String.join(",", Sql.values(connection, sql));
        } catch (SQLException failed) {
            throw new AssertionError(failed.getMessage(), failed);
        }
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(directory.resolve("data/postmaster.pid"))) {
            crash();
        }
        new ServerFiles(LocalServers.account()).deleteTree(directory);
    }
}
