package io.matriarch.agent.server;

import io.matriarch.agent.catalog.CatalogSync;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.extension.ExtensionSupply;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A running server that another tool has started and that this agent is adopting. Every method may be repeated, and
 * none restarts the server.
 */
public final class AdoptedServer implements AutoCloseable {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

    private final Home home;
    private final ServerSettings settings;
    private final ServerFiles files;
    private final Sql sql;
    private final LocalPostgres server;
    private final Path saved;

    public AdoptedServer(Home home, ServerSettings settings, OsAccount account, Waiting waiting, InstantSource clock) {
        this.home = home;
        this.settings = settings;
        files = new ServerFiles(account);
        sql = new Sql(() -> Sql.Target.superuser(home, settings), waiting.ticker());
        server = new LocalPostgres(
                home, settings, account, ExtensionSupply.NONE, waiting.ticker(), waiting.pause(), clock);
        saved = InheritedConfiguration.directory(home);
    }

    /**
     * Does everything that is possible while the other tool still runs. A primary gets the slots and the role that its
     * standbys are going to use.
     *
     * @throws IOException also if the server is not in the expected role
     */
    public void prepare(boolean primary) throws IOException {
        if (!server.adopt() || ask(Sql::acceptsWrites) != primary) {
            throw new IOException("PostgreSQL is not running as a " + (primary ? "primary" : "standby"));
        }
        server.ensureCertificates();
        saveConfigurationForClones();
        if (primary) {
            check(ask(connection -> SqlStep.execute(connection, CatalogSync.forMembers(connection, settings))));
        }
    }

    private void saveConfigurationForClones() throws IOException {
        var hbaFile = Path.of(Files.readAllLines(saved.resolve("paths")).get(1));
        InheritedConfiguration.of(home).orElseThrow().withIncludedNames(hbaFile).copyInto(home.data(), files);
    }

    /** Creates the slots that the standbys of a standby cluster's leader are going to use. */
    public void createSlots() throws IOException {
        check(ask(connection -> SqlStep.execute(connection, CatalogSync.forSlots(connection, settings, false))));
    }

    private static void check(List<Shortfall> failures) throws IOException {
        if (!failures.isEmpty()) {
            throw new IOException("cannot create " + failures.getFirst().sentence());
        }
    }

    public boolean isRunning() {
        return server.adopt();
    }

    /** Takes over only the files. The server may be stopped, or in any role. */
    public void takeFiles() throws IOException {
        server.ensureCertificates();
        saveConfigurationForClones();
        redirect("", InheritedConfiguration.captured(saved));
    }

    /** The primary admits the members, and its commits wait for {@code synchronousStandbyNames}. */
    public void takeAsPrimary(String synchronousStandbyNames) throws IOException {
        var values = InheritedConfiguration.captured(saved);
        values.put("synchronous_standby_names", synchronousStandbyNames);
        redirect("", values);
        if (server.reconfigure(settings) instanceof Outcome.Failed(var why)) {
            throw new IOException(why);
        }
    }

    /** Nothing changes for the standby yet. The agent's first reload then takes it to {@code upstream} with a single reconnect. */
    public void takeAsStandby(Upstream upstream) throws IOException {
        redirect(Configuration.mark(upstream) + "\n", InheritedConfiguration.captured(saved));
    }

    /** The agent writes the three files in the data directory, and a reload reads the paths that the server was started with. */
    private void redirect(String header, SortedMap<String, String> values) throws IOException {
        var paths = Files.readAllLines(saved.resolve("paths")).stream()
                .map(Path::of)
                .toList();
        var own = home.data().resolve("postgresql.conf");
        files.write(own, header + InheritedConfiguration.lines(values));
        if (isElsewhere(paths.getFirst(), own)) {
            var location = new TreeMap<String, String>();
            // As the server spells it: another path to the same directory would count as a change.
            location.put(
                    "data_directory",
                    values.getOrDefault("data_directory", home.data().toString()));
            files.write(
                    paths.getFirst(),
                    "# Written by Matriarch; the original is in " + saved.resolve("original") + ".\n"
                            + InheritedConfiguration.lines(location)
                            + "include " + Quoting.setting(own.toString()) + "\n");
        }
        link(paths.get(1), InheritedConfiguration.HBA);
        link(paths.get(2), InheritedConfiguration.IDENT);
    }

    private void link(Path used, String name) throws IOException {
        var own = home.data().resolve(name);
        if (isElsewhere(used, own)) {
            var inherited = InheritedConfiguration.of(home).orElseThrow();
            files.write(own, name.equals(InheritedConfiguration.HBA) ? inherited.hbaText() : inherited.identText());
            files.link(used, own);
        }
    }

    private static boolean isElsewhere(Path used, Path own) throws IOException {
        var directory = Optional.ofNullable(used.getParent()).orElseThrow();
        return !own.equals(directory.toRealPath().resolve(used.getFileName()));
    }

    private <T> T ask(Sql.Query<T> question) throws IOException {
        var answer = sql.ask(QUERY_TIMEOUT, question);
        return answer.toOptional().orElseThrow(() -> new IOException("cannot query PostgreSQL: " + answer.problem()));
    }

    @Override
    public void close() {
        sql.close();
        server.close();
    }
}
