package io.matriarch.agent.pgbouncer;

import io.matriarch.core.service.PoolLimits;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a PgBouncer connects to, and the sizes of its pools.
 *
 * <p>When its host becomes primary, the queries that it has passed on to another pooler come back as new clients. They
 * need a free connection, or both poolers wait for each other. So the limits grow with each step towards the server.
 */
enum PoolerTarget {
    MEMBER(6),
    OTHER_SITE(7),
    SERVER(8);

    private static final int POOL_SIZE = PoolLimits.POOL_SIZE;
    private static final int RESERVE = PoolLimits.RESERVE;

    private final int eighths;

    PoolerTarget(int eighths) {
        this.eighths = eighths;
    }

    /** Only the last pooler has a reserve. While it is paused, it does not answer the first login of a pool. */
    Map<String, String> settings(PoolLimits limits) {
        var settings = new TreeMap<String, String>();
        settings.put("max_user_connections", String.valueOf(share(limits.perRole())));
        settings.put(
                "default_pool_size",
                String.valueOf(this == SERVER ? sizeFor(POOL_SIZE + RESERVE) : share(POOL_SIZE + RESERVE)));
        settings.put(
                "reserve_pool_size",
                String.valueOf(this == SERVER ? POOL_SIZE + RESERVE - sizeFor(POOL_SIZE + RESERVE) : 0));
        // After a login has timed out, as on a frozen server, a pool without connections disconnects its clients.
        settings.put("server_connect_timeout", this == SERVER ? "30" : "40");
        // In session pooling an idle connection occupies a backend that another client may need.
        if (limits.refusesExcessSessions()) {
            settings.put("server_idle_timeout", "3");
        }
        // A login takes about seven round trips.
        if (this == OTHER_SITE && !limits.pooler().hasSessionPools()) {
            settings.put("server_idle_timeout", "0");
            settings.put("server_lifetime", "86400");
        }
        return settings;
    }

    PooledDatabase limits(PooledDatabase database) {
        int size = database.size().orElse(POOL_SIZE);
        if (this == SERVER) {
            var total = (int)
                    Math.min(Integer.MAX_VALUE, (long) size + database.reserve().orElse(RESERVE));
            var enough = size == 0 ? 0 : Math.max(size, sizeFor(total));
            return database.size().or(database::reserve).isPresent()
                    ? database.sized(enough, total - enough)
                    : database;
        }
        return database.with()
                .size(database.size()
                        .or(database::reserve)
                        .map(_ ->
                                size == 0 ? 0 : share(size + database.reserve().orElse(RESERVE))))
                .reserve(Optional.empty())
                .most(database.most().map(this::share))
                .build();
    }

    PooledUser limits(PooledUser user) {
        return new PooledUser(user.name(), user.mode(), user.most().map(this::share));
    }

    /** PgBouncer forwards a cancel request only while a pool has fewer connections than twice its size. */
    private static int sizeFor(int withReserve) {
        return withReserve / 2 + 1;
    }

    /** A limit below 1 means none. */
    private int share(int limit) {
        return limit < 2 ? limit : (int) ((long) limit * eighths / SERVER.eighths);
    }
}
