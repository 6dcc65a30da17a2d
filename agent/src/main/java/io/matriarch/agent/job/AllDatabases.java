package io.matriarch.agent.job;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.host.SoftwareQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/** Runs statements on the catalog of each database that pg_amcheck visits. It uses psql, because the JDBC driver can send only names in UTF-8. */
record AllDatabases(Programs programs, ProgramRunner commands, Path sockets, int port, Duration timeout) {
    private static final int FIRST_WITH_LOGIN_TRIGGERS = 17;

    /** Shows that no row is missing from the output. */
    private static final String END = "end";

    /** @param hex the bytes of the name as they are stored */
    record Name(String hex) {
        @Override
        public String toString() {
            return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
        }
    }

    /** As pg_amcheck does, it asks template1 if postgres is missing or closed. */
    List<Name> names() throws IOException {
        var query = "SELECT encode(namesend(datname), 'hex') FROM (%s) open".formatted(SoftwareQuery.DATABASES);
        String rows;
        try {
            rows = run("postgres", query);
        } catch (IOException refused) {
            rows = run("template1", query);
        }
        return rows.lines().map(Name::new).toList();
    }

    /** Returns the rows as text. */
    String run(Name database, String statements) throws IOException {
        return run(database.hex().replaceAll("..", "%$0"), statements);
    }

    private String run(String path, String statements) throws IOException {
        var options = SuperuserSession.SUPERUSER_OPTIONS + SuperuserSession.CATALOG_ONLY
                + " -c client_connection_check_interval=1s"
                + (programs.major() >= FIRST_WITH_LOGIN_TRIGGERS
                        ? SuperuserSession.NO_LOGIN_TRIGGERS + " -c transaction_timeout=0"
                        : "");
        var words = List.of(
                programs.of("psql").toString(),
                "-XAtqw",
                "--set=ON_ERROR_STOP=1",
                "--host=" + sockets,
                "--port=" + port,
                "--username=" + Configuration.SUPERUSER,
                "--dbname=postgresql:///" + path,
                "--command=" + statements,
                "--command=\\echo " + END);
        var environment = new TreeMap<String, String>();
        environment.put("PGOPTIONS", options);
        environment.put("PGCLIENTENCODING", "SQL_ASCII");
        environment.put("PGAPPNAME", "matriarch");
        var exited = Amcheck.exitOf(commands.run(words, environment, timeout, _ -> {}));
        var output = exited.output().strip();
        if (!exited.succeeded() || !output.endsWith(END)) {
            throw new IOException(exited.errors().lines().findFirst().orElse("psql has not answered in full"));
        }
        return output.substring(0, output.length() - END.length()).strip();
    }
}
