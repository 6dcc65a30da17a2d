package io.matriarch.agent.server;

import io.matriarch.agent.catalog.CatalogGuard;
import io.matriarch.agent.catalog.CatalogSync;
import io.matriarch.agent.catalog.CatalogWork;
import io.matriarch.agent.catalog.Drift;
import io.matriarch.agent.catalog.DriftWatch;
import io.matriarch.agent.catalog.SubscriptionGuard;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.extension.ExtensionSupply;
import io.matriarch.agent.installation.AccessRulesReload;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Signal;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.CatalogObject;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the declared configuration, roles and databases to a server, and reports where the server differs from them.
 */
final class DeclaredState {

    private static final Logger LOG = LoggerFactory.getLogger(DeclaredState.class);

    private final ManagedServer server;
    private final ExtensionSupply extensions;
    private final CatalogWork catalog;
    private final DriftWatch driftWatch;
    private final CatalogGuard guard;
    private final SubscriptionGuard subscriptions;
    private volatile @Nullable DatabaseObjectsReport contents;

    DeclaredState(ManagedServer server, ExtensionSupply extensions, InstantSource clock) {
        this.server = server;
        this.extensions = extensions;
        catalog = new CatalogWork(clock);
        driftWatch = new DriftWatch(server.session, server::connectTo, server.waiting.ticker());
        guard = new CatalogGuard(
                server.home, server.session, server.commands, server.files, server.waiting.ticker(), catalog);
        subscriptions = new SubscriptionGuard(server.home, server.session, server.waiting.ticker(), catalog);
    }

    SubscriptionGuard subscriptions() {
        return subscriptions;
    }

    CatalogWork catalog() {
        return catalog;
    }

    CatalogGuard guard() {
        return guard;
    }

    /** Forgets the pending catalog changes and the last comparison, which were for other data or another role. */
    void forget() {
        catalog.forget();
        driftWatch.reset();
    }

    void beforePromotion() {
        contents = null; // a standby's report does not cover roles and databases
        forget();
        guard.suspend();
    }

    /** The state of the roles and databases, once they have been applied to the server of {@code report}. */
    Optional<DatabaseObjectsReport> contentsOf(PostgresReport report) {
        return Optional.ofNullable(contents)
                .map(made -> report.mayBeWritable()
                        ? made.with(catalog.report(driftWatch.differences()))
                        : confirmingPasswords(made));
    }

    /** Repairs what Matriarch relies on in the catalog, and returns what it cannot repair. */
    List<String> checkCatalog() {
        if (server.activity != null || server.postmaster.running().isEmpty()) {
            return List.of();
        }
        var current = server.settings;
        var isPrimary = !server.installation.isStandby();
        var problems = new ArrayList<>(guard.check(current, isPrimary, !server.handsOff));
        problems.addAll(subscriptions.check(current, isPrimary, !server.handsOff));
        if (isPrimary && guard.isResumed(current)) {
            driftWatch.check(current);
        }
        return List.copyOf(problems);
    }

    Outcome converge() {
        var before = catalog.report(List.of());
        try {
            return applyDeclarations();
        } finally {
            if (!catalog.report(List.of()).equals(before)) {
                driftWatch.reset();
            }
            guard.resume(server.settings);
        }
    }

    private Outcome applyDeclarations() {
        try {
            server.installation.beginDelay(server.settings);
            if (server.installation.isStandby()
                    && !server.installation.standbyNames().equals(Configuration.NO_STANDBYS)) {
                // Requested early, so that no promotion has to wait for it.
                server.installation.checkpointer().request(server::newConnection);
            }
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
        // An agent with an older configuration may have started and configured the server.
        if (reconfigure(server.settings) instanceof Outcome.Failed failed) {
            return failed;
        }
        var moreToCome = server.programs() instanceof Programs.Search.Found(var programs)
                && extensions.requestInstall(server.settings.cluster().extensions(), programs);
        var access = access().refresh(server.settings);
        var primary = server.session.ask(ManagedServer.QUERY_TIMEOUT, Sql::acceptsWrites);
        if (!(primary instanceof Sql.Answer.Value<Boolean>(var writes))) {
            return new Outcome.Failed(primary.problem());
        }
        var convergence = new CatalogSync(server.session, server::connectTo);
        var inside = writes ? convergence.ofPrimary(server.settings, catalog) : convergence.ofStandby(server.settings);
        // The databases of a standby are those of its primary.
        var shortfalls = writes ? convergence.shortfalls() : Optional.of(List.<Shortfall>of());
        shortfalls
                .filter(found -> !moreToCome || found.stream().noneMatch(Shortfall::wantsSoftware))
                .ifPresent(found ->
                        contents = writes ? confirmingPasswords(contents(found, access)) : contents(found, access));
        return inside instanceof Outcome.Done ? access : inside;
    }

    /** A standby confirms the passwords that it knows, a primary those that it has set. */
    private DatabaseObjectsReport confirmingPasswords(DatabaseObjectsReport made) {
        return server.settings.passwordChange().map(made::confirming).orElse(made);
    }

    private DatabaseObjectsReport contents(List<Shortfall> inside, Outcome access) {
        var all = new ArrayList<>(inside);
        if (access instanceof Outcome.Failed(var why)) {
            all.add(new Shortfall(why));
        }
        return new DatabaseObjectsReport(server.settings.cluster().databaseObjectsDigest(), all);
    }

    DriftReport drift(Duration timeout, List<CatalogObject> drops) {
        var made = contents;
        return made == null
                ? DriftReport.unknown("roles and databases are being applied")
                : new Drift(server::connectTo, server.settings, made.shortfalls())
                        .report(Deadline.in(timeout, server.waiting.ticker()), drops);
    }

    Outcome reconfigure(ServerSettings fresh) {
        guard.suspend();
        try {
            if (!fresh.postgresPassword().equals(server.settings.postgresPassword())) {
                changeSuperuserPassword(fresh);
            }
            server.installation.installCertificate(fresh);
            server.settings = fresh;
            if (server.inspection.inspect() instanceof DataDirectory.Present) {
                server.parameters.setPrimaryLimits(server.inspection.control().settings());
                server.installation.reconfigure(fresh);
                // All other work waits until a configuration is applied, so an invalid rule must not fail it.
                if (access().check(fresh) instanceof Outcome.Failed wrong) {
                    LOG.warn("{}", wrong.why());
                }
                server.postmaster.signal(Signal.HUP);
            }
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the PostgreSQL configuration: " + e.getMessage());
        }
    }

    private AccessRulesReload access() {
        return new AccessRulesReload(server.installation, server.postmaster, server.session);
    }

    /** Uses the session that is already open. A standby gets the new password with the WAL. */
    private void changeSuperuserPassword(ServerSettings fresh) {
        var statement = "ALTER ROLE " + Configuration.SUPERUSER + " PASSWORD "
                + Quoting.literal(ScramVerifier.of(fresh.postgresPassword().value()));
        var answer = server.session.ask(
                ManagedServer.QUERY_TIMEOUT,
                connection -> Sql.acceptsWrites(connection) && ManagedServer.execute(connection, statement));
        if (answer.toOptional().isEmpty() && server.postmaster.running().isPresent()) {
            LOG.warn("cannot change the superuser's password: {}", answer.problem());
        }
    }
}
