package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.ObjectNames;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.NamedSetting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a primary's subscriptions synchronous in quorum mode (ADR 72). A worker confirms to its publisher what is on the local disk, and the
 * publisher never sends that again. One thread calls {@link #check}, every few seconds.
 */
public final class SubscriptionGuard {

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionGuard.class);
    private static final String BEHIND = "subscriptions";
    private static final int CHECKS_UNTIL_BEHIND = 15;
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

    /** Matriarch's own links are compared with their source before anything relies on them. */
    private static final String QUERY = """
            SELECT datname, subname, lower(subsynccommit) IN ('on', 'remote_apply', 'true', 'yes', '1'), subenabled,
                   (SELECT min(coalesce(wait_event, '')) FROM pg_stat_get_subscription(s.oid) w JOIN pg_stat_get_activity(NULL) a USING (pid)
                    WHERE w.relid IS NULL AND wait_event IS DISTINCT FROM 'LogicalParallelApplyMain')
            FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid WHERE NOT starts_with(subname, 'matriarch_') ORDER BY 1, 2""";

    /** @param waitEvent of its worker; absent while it has none */
    private record Subscription(
            String database, String name, boolean synchronous, boolean enabled, Optional<String> waitEvent) {

        String words() {
            return "%s in database %s".formatted(ObjectNames.quoted(name), ObjectNames.quoted(database));
        }
    }

    /**
     * Counts the consecutive checks that have found a worker busy, and those of them in which it waited for a standby.
     */
    private record Busy(int checks, int forStandbys) {

        boolean isBehind() {
            return checks >= CHECKS_UNTIL_BEHIND && 4 * forStandbys >= checks;
        }
    }

    private final Home home;
    private final Sql sql;
    private final Ticker ticker;
    private final CatalogWork work;
    private Map<String, Busy> busy = Map.of();
    private List<String> failures = List.of();
    private Deadline nextAttempt;
    private volatile boolean areSynchronous;
    private volatile BiConsumer<String, Optional<Condition>> report = (_, _) -> {};

    public SubscriptionGuard(Home home, Sql sql, Ticker ticker, CatalogWork work) {
        this.home = home;
        this.sql = sql;
        this.ticker = ticker;
        this.work = work;
        nextAttempt = Deadline.in(Duration.ZERO, ticker);
    }

    public void reportTo(BiConsumer<String, Optional<Condition>> listener) {
        report = listener;
    }

    /** Whether a synchronous subscription ran on the primary at the last check. For any thread. */
    public boolean areSynchronous() {
        return areSynchronous;
    }

    /** Returns what cannot be changed. A server that does not answer changes nothing. */
    public List<String> check(ServerSettings settings, boolean isPrimary, boolean mayChange) {
        var isQuorum = isPrimary && settings.cluster().rpoBytes() == 0;
        var found = isQuorum
                ? CatalogGuard.ask(sql, SubscriptionGuard::read).toOptional()
                : Optional.of(List.<Subscription>of());
        found.ifPresent(all -> {
            areSynchronous = all.stream().anyMatch(one -> one.enabled() && one.synchronous());
            measure(all);
            var isDue = mayChange
                    && settings.cluster().value(NamedSetting.SUBSCRIPTION_SYNC).orElse(false);
            var lowered =
                    all.stream().filter(one -> isDue && !one.synchronous()).toList();
            if (lowered.isEmpty() || nextAttempt.hasPassed()) {
                failures = lowered.stream()
                        .flatMap(one -> raise(one, settings).stream())
                        .toList();
                nextAttempt = Deadline.in(failures.isEmpty() ? Duration.ZERO : AFTER_FAILURE, ticker);
            }
        });
        return failures;
    }

    /** A worker that never waits for its publisher has a backlog. That needs neither the publisher's position nor its clock. */
    private void measure(List<Subscription> all) {
        var next = new TreeMap<String, Busy>();
        for (var one : all) {
            one.waitEvent().filter(event -> !event.equals("LogicalApplyMain")).ifPresent(event -> {
                var before = busy.getOrDefault(one.words(), new Busy(0, 0));
                next.put(
                        one.words(),
                        new Busy(before.checks() + 1, before.forStandbys() + (event.equals("SyncRep") ? 1 : 0)));
            });
        }
        busy = next;
        report.accept(
                BEHIND,
                next.entrySet().stream()
                        .filter(entry -> entry.getValue().isBehind())
                        .map(Map.Entry::getKey)
                        .reduce("%s, %s"::formatted)
                        .map(names -> Condition.about(
                                Condition.Code.SUBSCRIPTION_BEHIND,
                                BEHIND,
                                "subscription %s has had a backlog for 30 s, and each of its transactions waits for a standby; split it into several, or accept that a failover loses its last rows: declare pg_subscription_sync: false, and run ALTER SUBSCRIPTION ... SET (synchronous_commit = off)"
                                        .formatted(names))));
    }

    /** Returns why that has failed. */
    private Optional<String> raise(Subscription subscription, ServerSettings settings) {
        var step = new SqlStep(
                "subscription " + subscription.words(),
                "ALTER SUBSCRIPTION %s SET (synchronous_commit = on)"
                        .formatted(Quoting.identifier(subscription.name())));
        // No timeout ends a login that waits for a lock.
        var isLocked = CatalogGuard.ask(sql, connection -> Sql.values(connection, CatalogGuard.WITH_LOCKED_CATALOG))
                .toOptional()
                .map(databases -> databases.contains(subscription.database()))
                .orElse(true);
        if (isLocked) {
            return Optional.of("cannot make %s synchronous: a catalog is locked".formatted(step));
        }
        try (var inside = new Sql(() -> Sql.Target.catalogOf(home, settings, subscription.database()), ticker)) {
            var answer = CatalogGuard.ask(inside, connection -> {
                Sql.values(connection, "SET session_replication_role = replica");
                return Sql.values(connection, step.statement());
            });
            if (answer.toOptional().isEmpty()) {
                return Optional.of("cannot make %s synchronous: %s".formatted(step, answer.problem()));
            }
        }
        LOG.info("made {} synchronous", step);
        work.repaired(List.of(step));
        areSynchronous |= subscription.enabled();
        return Optional.empty();
    }

    private static List<Subscription> read(Connection connection) throws SQLException {
        var all = new ArrayList<Subscription>();
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(QUERY)) {
            while (row.next()) {
                all.add(new Subscription(
                        row.getString(1),
                        row.getString(2),
                        row.getBoolean(3),
                        row.getBoolean(4),
                        Optional.ofNullable(row.getString(5))));
            }
        }
        return all;
    }
}
