package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order that a primary holds for its catalog, and what it has to report. It is kept in memory only: after a restart of the agent or a
 * promotion, the journal says what is still to be done.
 */
public final class CatalogWork {

    private static final int MAX_CHANGES = 200;
    private static final int MAX_REPAIRS = 8;
    private static final int MAX_STATEMENTS_OF_REPAIR = 20;

    /** A job that keeps undoing a repair does not fill the journal. */
    private static final Duration SAME_REPAIR = Duration.ofMinutes(1);

    private final InstantSource clock;

    private Optional<ToAgent.ChangeCatalog> held = Optional.empty();
    private Optional<CatalogReport.Progress> progress = Optional.empty();
    private final List<CatalogReport.Repair> repairs = new ArrayList<>();
    private boolean afterInitdb;

    /** The settings with which Matriarch's own roles were last applied. */
    private @Nullable ServerSettings ownRolesApplied;

    private boolean built;

    public CatalogWork(InstantSource clock) {
        this.clock = clock;
    }

    /** Receiving the same generation again does not restart it. */
    public synchronized void order(ToAgent.ChangeCatalog message) {
        if (held.filter(before -> before.declared().equals(message.declared())
                        && before.order().continues(message.order()))
                .isEmpty()) {
            held = Optional.of(message);
            progress = Optional.empty();
        }
    }

    /**
     * Called when the first primary has been created. Right after initdb no order is needed, because there are no user
     * objects yet.
     */
    public synchronized void built(ServerSettings settings) {
        built = true;
        afterInitdb = settings.cluster().databaseSettings().origin().isEmpty();
    }

    /** Called when the server is not the primary that got the order, or has other data. */
    public synchronized void forget() {
        held = Optional.empty();
        progress = Optional.empty();
        repairs.clear();
        afterInitdb = false;
        built = false;
    }

    /** Makes an attempt at what is left of the order, and returns what has failed. */
    List<Shortfall> execute(Sql maintenance, Function<DatabaseName, Sql> connections, ServerSettings settings) {
        ToAgent.ChangeCatalog message;
        CatalogPass pass;
        synchronized (this) {
            var declared = settings.cluster().databaseObjectsDigest();
            if (held.filter(order -> order.declared().equals(declared)).isEmpty()) {
                progress = Optional.empty();
                held = Optional.of(CatalogOrder.opened(Instant.EPOCH, CatalogOrder.Cause.CREATION, List.of()))
                        .filter(_ -> afterInitdb)
                        .map(order -> new ToAgent.ChangeCatalog(order, declared));
            }
            var rest = progress.map(CatalogReport.Progress::rest).or(() -> held.map(ToAgent.ChangeCatalog::order));
            if (rest.filter(CatalogOrder::hasWork).isEmpty()) {
                return List.of();
            }
            message = held.orElseThrow();
            pass = new CatalogPass(maintenance, connections, settings, rest.get(), afterInitdb);
            afterInitdb = false;
        }
        var result = pass.run();
        record(message, result.progress());
        return result.failures();
    }

    private synchronized void record(ToAgent.ChangeCatalog message, CatalogReport.Progress attempt) {
        if (!held.equals(Optional.of(message))) {
            return;
        }
        var changes = Stream.concat(
                        progress.stream().flatMap(last -> last.changes().stream()), attempt.changes().stream())
                .distinct()
                .toList();
        var dropped = Stream.concat(
                        progress.stream().flatMap(last -> last.dropped().stream()), attempt.dropped().stream())
                .toList();
        progress = Optional.of(new CatalogReport.Progress(attempt.rest(), abridged(changes, MAX_CHANGES), dropped));
    }

    /** Notes what was done to Matriarch's own roles. It is a repair unless a new server or new settings have called for it. */
    synchronized void ownRolesApplied(ServerSettings settings, List<SqlStep> ownSteps) {
        if (!built && (ownRolesApplied == null || ownRolesApplied.equals(settings))) {
            repaired(ownSteps);
        }
        built = false;
        ownRolesApplied = settings;
    }

    synchronized void repaired(List<SqlStep> steps) {
        var statements = abridged(steps.stream().map(SqlStep::withoutValues).toList(), MAX_STATEMENTS_OF_REPAIR);
        var now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        if (statements.isEmpty()
                || repairs.stream()
                        .anyMatch(repair -> repair.statements().equals(statements)
                                && now.isBefore(repair.at().plus(SAME_REPAIR)))) {
            return;
        }
        var isLatest = repairs.isEmpty() || repairs.getLast().at().isBefore(now);
        repairs.add(
                new CatalogReport.Repair(isLatest ? now : repairs.getLast().at().plusMillis(1), statements));
        if (repairs.size() > MAX_REPAIRS) {
            repairs.removeFirst();
        }
    }

    public synchronized CatalogReport report(List<String> differences) {
        return new CatalogReport(progress, repairs, differences);
    }

    /** At most {@code most} of them, and a count of the others. */
    static List<String> abridged(List<String> all, int most) {
        return all.size() <= most
                ? all
                : Stream.concat(all.stream().limit(most), Stream.of("and %s more".formatted(all.size() - most)))
                        .toList();
    }
}
