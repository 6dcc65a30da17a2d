package io.matriarch.core.service;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the transaction pools of both PgBouncers of a primary within {@code max_connections}. PgBouncer has no limit across all pools, only one for each
 * database and one for each role. So its part is divided among the databases or among the roles, whichever are fewer. A limit of 0 means none.
 *
 * <p>A database in session pooling has no limit but the server's, like port 5432. A pool's size belongs to its database, so a role that
 * declares transaction pooling there gets a limit of its own.
 */
public final class PoolLimits {

    public static final int POOL_SIZE = 32;
    public static final int RESERVE = 32;

    /** More than any server admits. */
    public static final int SESSION_POOL_SIZE = 16_000;

    private static final DatabaseName MAINTENANCE = new DatabaseName("postgres");
    private static final int POOLERS = 2;

    /** A fifth of {@code max_connections} stays for direct sessions, monitoring and the agent. */
    private static final int PERCENT_FOR_EACH_POOLER = 40;

    /** Queries that a pooler has passed on need a second connection when they come back after a promotion. */
    private static final int LEAST_SHARE = 2;

    private static final long UNLIMITED = Integer.MAX_VALUE;

    private final ClusterSettings settings;
    private final PoolerSpec pooler;
    private final boolean admitsUndeclaredRoles;
    private final boolean isNeeded;
    private final boolean isByRole;

    /** The connection limit of each role, or of each database. */
    private final int share;

    public PoolLimits(ClusterSettings settings, PoolerSpec pooler) {
        this.settings = settings;
        this.pooler = pooler;
        admitsUndeclaredRoles = pooler.databases().stream()
                .anyMatch(database -> database.asker().isPresent());
        var databases = capped(declaredDatabases());
        var ofRole = shareOf(pooler.users().size());
        isNeeded = isInForce() && mostOfOnePooler(databases, 0) > budget();
        // A limit for each role would override what a database declares.
        isByRole = !admitsUndeclaredRoles
                && !hasSessionDatabase()
                && pooler.users().size() < databases.size()
                && databases.stream()
                        .allMatch(database ->
                                database.most().map(PoolLimits::limit).orElse(declaredSize(database)) <= ofRole);
        share = isByRole
                ? ofRole
                : shareOf(databases.size()
                        + (int) pooler.users().stream()
                                .filter(this::needsOwnLimit)
                                .count());
    }

    public PoolerSpec pooler() {
        return pooler;
    }

    /** Empty without PgBouncer. */
    public static Optional<PoolLimits> of(ClusterSettings settings) {
        return settings.sidecars().pooler().map(pooler -> new PoolLimits(settings, pooler));
    }

    /** The declared databases and the one that every server has, each with its limits. */
    public List<PooledDatabase> databases() {
        return declaredDatabases().stream()
                .map(database -> isForSessions(database) ? opened(database) : isNeeded ? limited(database) : database)
                .toList();
    }

    /** The declared roles, each with its limit. */
    public List<PooledUser> users() {
        var most = isInForce() ? Math.min(share, POOL_SIZE + RESERVE) : POOL_SIZE + RESERVE;
        return pooler.users().stream()
                .map(user -> needsOwnLimit(user) ? new PooledUser(user.name(), user.mode(), Optional.of(most)) : user)
                .toList();
    }

    /** Whether there are session pools whose clients get a connection or an error, instead of waiting. */
    public boolean refusesExcessSessions() {
        return pooler.hasSessionPools() && !queuesSessions();
    }

    private boolean queuesSessions() {
        return settings.value(NamedSetting.POOLER_QUEUES_SESSIONS).orElse(true);
    }

    private boolean isForSessions(PooledDatabase database) {
        return !queuesSessions() && database.mode().orElse(pooler.mode()) == PoolMode.SESSION;
    }

    private boolean hasSessionDatabase() {
        return declaredDatabases().stream().anyMatch(this::isForSessions);
    }

    private boolean needsOwnLimit(PooledUser user) {
        return user.mode().filter(mode -> mode != PoolMode.SESSION).isPresent()
                && user.most().isEmpty()
                && hasSessionDatabase();
    }

    private List<PooledDatabase> capped(List<PooledDatabase> databases) {
        return databases.stream().filter(database -> !isForSessions(database)).toList();
    }

    private static PooledDatabase opened(PooledDatabase database) {
        return database.size().isPresent() ? database : database.sized(SESSION_POOL_SIZE, 0);
    }

    /** How many clients surely get a connection to one server, if all are in session pooling. */
    public int fewestSessions() {
        var ofDatabases = databases().stream()
                .filter(database -> database.mode().orElse(pooler.mode()) == PoolMode.SESSION)
                .map(database ->
                        Math.min(poolOf(database), limit(database.most().orElse(0))));
        var ofRoles = pooler.users().stream()
                .filter(user -> user.mode().orElse(pooler.mode()) == PoolMode.SESSION)
                .map(user -> limit(user.most().orElse(perRole())));
        var ofServer = (long) maxConnections() * POOLERS * PERCENT_FOR_EACH_POOLER / 100;
        return Stream.concat(ofDatabases, ofRoles).reduce(ofServer, Math::min).intValue();
    }

    private PooledDatabase limited(PooledDatabase database) {
        if (database.most().isPresent()) {
            return database;
        }
        var isSized = database.size().isPresent() || database.reserve().isPresent();
        var size = Math.min(POOL_SIZE, largestPool());
        var reserve = Math.min(RESERVE, largestPool() - size);
        var isCut = !isSized && size + reserve < POOL_SIZE + RESERVE;
        return database.with()
                .size(isCut ? Optional.of(size) : database.size())
                .reserve(isCut ? Optional.of(reserve) : database.reserve())
                .most(isByRole ? Optional.empty() : Optional.of((int) Math.max(share, declaredSize(database))))
                .build();
    }

    /** PgBouncer takes no connection from a busy pool for another, so no pool gets all of a limit that it shares. */
    private int largestPool() {
        var isShared = isByRole || admitsUndeclaredRoles || pooler.users().size() > 1;
        return isShared ? Math.max(LEAST_SHARE, share * 3 / 4) : share;
    }

    /** Present if pools without a declared size are smaller than {@link #POOL_SIZE}: what to tell the operator. */
    public Optional<String> reduction() {
        return Optional.of(
                        "to stay below max_connections (%d), each %s gets %d of PgBouncer's connections, and a pool %d; raise pg_max_conn, or give a busy database a pool_connlimit"
                                .formatted(maxConnections(), isByRole ? "role" : "database", share, largestPool()))
                .filter(_ -> isNeeded && largestPool() < POOL_SIZE);
    }

    /** The limit of each role that declares none. */
    public int perRole() {
        return isNeeded && isByRole ? share : 0;
    }

    /** Present if the pools can use up {@code max_connections}: what to tell the operator. */
    public Optional<String> excess() {
        var most = POOLERS * mostOfOnePooler(capped(databases()), perRole());
        if (most < maxConnections()) {
            return Optional.empty();
        }
        var remedy = "lower pool_size, pool_reserve or pool_connlimit, or raise pg_max_conn";
        return Optional.of("PgBouncer's pools can open %s connections, and max_connections is %d; %s"
                .formatted(most >= UNLIMITED ? "any number of" : Long.toString(most), maxConnections(), remedy));
    }

    /** Whether the pools could exceed their part without the limits. */
    public boolean limitsAnyPool() {
        return isNeeded;
    }

    public boolean isInForce() {
        return settings.value(NamedSetting.POOLER_LIMITS_POOLS).orElse(false);
    }

    private long mostOfOnePooler(List<PooledDatabase> databases, int perRole) {
        var roles = admitsUndeclaredRoles ? UNLIMITED : pooler.users().size();
        var byDatabase = databases.stream()
                .mapToLong(database ->
                        Math.min(roles * poolOf(database), limit(database.most().orElse(0))))
                .sum();
        if (admitsUndeclaredRoles) {
            return byDatabase;
        }
        var ofOneRole = databases.stream().mapToLong(PoolLimits::poolOf).sum();
        var byRole = pooler.users().stream()
                .mapToLong(user -> Math.min(ofOneRole, limit(user.most().orElse(perRole))))
                .sum();
        return Math.min(byDatabase, byRole);
    }

    private List<PooledDatabase> declaredDatabases() {
        var databases = new ArrayList<>(pooler.databases());
        if (settings.databases().stream().noneMatch(database -> database.name().equals(MAINTENANCE))) {
            databases.add(PooledDatabase.of(MAINTENANCE));
        }
        return databases;
    }

    private static long declaredSize(PooledDatabase database) {
        return Math.min(
                UNLIMITED,
                database.size().map(PoolLimits::limit).orElse(0L)
                        + database.reserve().orElse(0));
    }

    private static long poolOf(PooledDatabase database) {
        return Math.min(
                UNLIMITED,
                limit(database.size().orElse(POOL_SIZE)) + database.reserve().orElse(RESERVE));
    }

    private static long limit(int declared) {
        return declared <= 0 ? UNLIMITED : declared;
    }

    private int shareOf(int parts) {
        return Math.max(LEAST_SHARE, budget() / Math.max(1, parts));
    }

    private int budget() {
        return maxConnections() * PERCENT_FOR_EACH_POOLER / 100;
    }

    private int maxConnections() {
        var declared = settings.parameters().getOrDefault("max_connections", "");
        return declared.matches("[1-9]\\d{0,5}")
                ? Integer.parseInt(declared)
                : settings.databaseSettings()
                        .tuning()
                        .map(TuningSpec::maxConnections)
                        .orElse(100);
    }
}
