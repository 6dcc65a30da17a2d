package io.matriarch.agent.access;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.Condition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link HostAccess} of an instance current. The catalog is also kept in a file, so that a new agent writes the same rules as the
 * last one before it has asked the server.
 */
public final class AccessWatch {

    private static final String READING = "the reading of PgBouncer's roles";
    private static final String RULES = "the file of PgBouncer's access rules";

    private final Home home;
    private final ServerFiles files;
    private final RoleCatalogReader reader;
    private final BiConsumer<String, Optional<Condition>> conditions;
    private final Runnable changed;
    private @Nullable HostAccess access;
    private volatile boolean wantsReadingSoon;

    /** @param changed is called by the thread that reads */
    public AccessWatch(
            Home home,
            ServerFiles files,
            Ticker ticker,
            BiConsumer<String, Optional<Condition>> conditions,
            Runnable changed) {
        this.home = home;
        this.files = files;
        this.reader = new RoleCatalogReader(ticker);
        this.conditions = conditions;
        this.changed = changed;
    }

    /** The first call reads files. */
    public synchronized HostAccess current() {
        if (access == null) {
            access = new HostAccess(stored(), Optional.empty(), AcceptedRules.of(home));
            try {
                access = new HostAccess(access.catalog(), inherited(), access.accepted());
            } catch (IOException unreadable) {
                failed(unreadable);
            }
        }
        return access;
    }

    public boolean wantsReadingSoon() {
        return wantsReadingSoon;
    }

    /** In a session of the superuser, by one thread at a time. After a failure the last reading stays in force. */
    public void read(Connection connection, AgentConfig config) {
        if (config.settings().sidecars().pooler().isEmpty()) {
            wantsReadingSoon = false;
            List.of(READING, RULES).forEach(name -> conditions.accept(name, Optional.empty()));
            var before = current();
            var accepted = AcceptedRules.of(home);
            // HAProxy follows them too.
            if (!accepted.equals(before.accepted())) {
                use(new HostAccess(before.catalog(), before.inherited(), accepted));
                changed.run();
            }
            return;
        }
        try {
            var before = current();
            var catalog = reader.read(connection, config, before.catalog());
            var inherited = inherited();
            var accepted = AcceptedRules.of(home);
            var isNew = !accepted.equals(before.accepted())
                    || !catalog.equals(before.catalog())
                    || !inherited.equals(before.inherited());
            var next = isNew ? new HostAccess(catalog, inherited, accepted) : before;
            wantsReadingSoon = catalog.needsReadingSoon();
            if (PoolerHba.isInForce(config.settings())) {
                // Both are then ready for a change of primary.
                next.file(config, true, false);
                next.file(config, false, false);
            }
            if (isNew) {
                use(next);
                changed.run();
                files.updateWithoutSync(file(), ProtocolJson.write(next.catalog()));
            }
            conditions.accept(READING, Optional.empty());
            conditions.accept(RULES, problem(config, next));
        } catch (SQLException | IOException failure) {
            failed(failure);
        }
    }

    private synchronized void use(HostAccess next) {
        access = next;
    }

    private void failed(Exception failure) {
        conditions.accept(
                READING,
                Optional.of(Condition.about(
                        Condition.Code.POOLER_ACCESS,
                        READING,
                        "PgBouncer may not follow changes of roles, such as a lock: "
                                + String.valueOf(failure.getMessage())
                                        .lines()
                                        .findFirst()
                                        .orElse(""))));
    }

    private static Optional<Condition> problem(AgentConfig config, HostAccess access) {
        var settings = config.settings();
        var ofPrimary = AccessRules.files(config, true, access.inherited(), access.accepted());
        if (PoolerHba.isInForce(settings)) {
            return PoolerHba.problem(ofPrimary).map(why -> Condition.about(Condition.Code.POOLER_ACCESS, RULES, why));
        }
        var ofStandby = AccessRules.files(config, false, access.inherited(), access.accepted());
        var lost = new TreeSet<>(LostAccess.of(ofPrimary, settings, access.catalog()));
        lost.addAll(LostAccess.of(ofStandby, settings, access.catalog()));
        return Optional.of(LostAccess.condition(lost)).filter(_ -> !lost.isEmpty());
    }

    private Optional<String> inherited() throws IOException {
        return InheritedConfiguration.of(home).map(InheritedConfiguration::hbaText);
    }

    /** A file that a crash has damaged is replaced by the next reading. */
    private RoleCatalog stored() {
        try {
            return ProtocolJson.read(Files.readString(file()), RoleCatalog.class);
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return RoleCatalog.UNKNOWN;
        }
    }

    private Path file() {
        return home.directory().resolve("pooled-roles.json");
    }
}
