package io.matriarch.agent.sidecar;

import io.matriarch.protocol.spec.PoolMode;
import io.matriarch.protocol.spec.PoolerSpec;
import io.matriarch.protocol.spec.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.spec.PoolerSpec.PooledUser;
import io.matriarch.service.internal.PoolLimits;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a PgBouncer connects to, and the sizes of its pools.
 *
 * <p>When its host becomes the leader, the queries that it has passed on to another pooler come back as new clients. They need a free
 * connection, or both poolers wait for each other. So the limits grow with each step towards the server.
 */
enum Hop {
    MEMBER(6),
    OTHER_SITE(7),
    SERVER(8);

    private static final int POOL_SIZE = PoolLimits.POOL_SIZE;
    private static final int RESERVE = PoolLimits.RESERVE;

    private final int eighths;

    Hop(int eighths) {
        this.eighths = eighths;
    }

    /** Only the last pooler has a reserve. While it is paused, it does not answer the first login of a pool. */
    Map<String, String> settings(PoolLimits limits) {
        var settings = new TreeMap<String, String>();
        settings.put("max_user_connections", String.valueOf(share(limits.perRole())));
        settings.put("default_pool_size", String.valueOf(this == SERVER ? POOL_SIZE : share(POOL_SIZE + RESERVE)));
        settings.put("reserve_pool_size", String.valueOf(this == SERVER ? RESERVE : 0));
        // After a login has timed out, as on a frozen server, a pool without connections disconnects its clients.
        settings.put("server_connect_timeout", this == SERVER ? "30" : "40");
        // A login takes about seven round trips. But in session pooling an idle connection occupies a backend.
        if (this == OTHER_SITE && !hasSessionPooling(limits.pooler())) {
            settings.put("server_idle_timeout", "0");
            settings.put("server_lifetime", "86400");
        }
        return settings;
    }

    PooledDatabase limits(PooledDatabase database) {
        if (this == SERVER) {
            return database;
        }
        int size = database.size().orElse(POOL_SIZE);
        return new PooledDatabase(
                database.name(),
                database.mode(),
                database.size()
                        .or(database::reserve)
                        .map(_ ->
                                size == 0 ? 0 : share(size + database.reserve().orElse(RESERVE))),
                database.least(),
                Optional.empty(),
                database.most().map(this::share),
                database.asker());
    }

    PooledUser limits(PooledUser user) {
        return new PooledUser(user.name(), user.mode(), user.most().map(this::share));
    }

    /** A limit below 1 means none. */
    private int share(int limit) {
        return limit < 2 ? limit : (int) ((long) limit * eighths / SERVER.eighths);
    }

    static boolean hasSessionPooling(PoolerSpec pooler) {
        return pooler.mode() == PoolMode.SESSION
                || Stream.concat(
                                pooler.databases().stream().map(PooledDatabase::mode),
                                pooler.users().stream().map(PooledUser::mode))
                        .anyMatch(Optional.of(PoolMode.SESSION)::equals);
    }
}
