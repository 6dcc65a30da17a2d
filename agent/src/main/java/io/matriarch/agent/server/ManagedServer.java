package io.matriarch.agent.server;

import io.matriarch.agent.backup.AsyncArchiver;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.directory.Mounts;
import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.parameter.DeclaredParameters;
import io.matriarch.agent.parameter.Libraries;
import io.matriarch.agent.parameter.ParameterCheck;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.agent.wal.Rewind;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of {@link LocalPostgres} share: one server's files, processes and session, and the settings in force.
 */
final class ManagedServer {

    /** The timeout of a short statement or signal. */
    static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    final Home home;
    final Waiting waiting;
    final ServerFiles files;
    final ProgramRunner commands;
    final Mounts mounts;
    final Rewind rewind;
    final DataInspection inspection;
    final DeclaredParameters parameters;
    final Installation installation;
    final ServerProcesses processes;
    final Postmaster postmaster;

    /** The superuser's session for everything but health checks and heartbeat writes. */
    final Sql session;

    volatile ServerSettings settings;
    volatile boolean handsOff;

    /** The state to report while the agent works on the data directory or shuts the server down. */
    volatile @Nullable ServerState activity;

    ManagedServer(Home home, ServerSettings settings, OsAccount account, Waiting waiting) {
        this.home = home;
        this.settings = settings;
        this.waiting = waiting;
        files = new ServerFiles(account);
        commands = new ProgramRunner(account, home.directory());
        session = new Sql(() -> superuser().forCatalogWork(), waiting.ticker());
        mounts = new Mounts(home, files);
        rewind = new Rewind(commands, files, home.data());
        inspection = new DataInspection(home.data(), commands, rewind, this::programs);
        var check = new ParameterCheck(home.directory(), files, commands);
        parameters = new DeclaredParameters(home, files, check, new Libraries(session), this::programs);
        installation = new Installation(home, account, files, commands, parameters);
        processes = new ServerProcesses(home.data(), waiting);
        postmaster = new Postmaster(
                account,
                home.data(),
                () -> InheritedConfiguration.spelledData(home),
                installation.log(),
                processes,
                waiting);
    }

    /** Runs work that requires that no process of the server is left. */
    Outcome whileStopped(@Nullable ServerState state, Work work) {
        var left = processes.all();
        if (!left.isEmpty()) {
            return new Outcome.Failed("processes are still running in the data directory: " + left);
        }
        return switch (programs()) {
            case Programs.Search.Missing(var where) -> new Outcome.Failed(where);
            case Programs.Search.Found(var programs) -> {
                activity = state;
                try {
                    mounts.requireMounted();
                    new AsyncArchiver(home).kill();
                    yield work.with(programs);
                } catch (IOException e) {
                    yield new Outcome.Failed(String.valueOf(e.getMessage()));
                } finally {
                    activity = null;
                }
            }
        };
    }

    @FunctionalInterface
    interface Work {
        Outcome with(Programs programs) throws IOException;
    }

    Programs.Search programs() {
        return programs(inspection.version());
    }

    /**
     * The binaries of the data directory's version. Without data, those of the declared version, or else the newest
     * (ADR 16).
     */
    private Programs.Search programs(Optional<Integer> ofData) {
        var directories = home.binDirectories();
        if (ofData.isPresent()) {
            return Programs.find(directories, ofData);
        }
        return Programs.find(directories, settings.cluster().majorVersion()) instanceof Programs.Search.Found declared
                ? declared
                : Programs.find(directories, Optional.empty());
    }

    Sql newConnection() {
        return new Sql(this::superuser, waiting.ticker());
    }

    Sql connectTo(DatabaseName database) {
        return new Sql(() -> Sql.Target.inside(home, settings, database.value()).forCatalogWork(), waiting.ticker());
    }

    private Sql.Target superuser() {
        return Sql.Target.superuser(home, settings);
    }

    static boolean execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
            return true;
        }
    }
}
