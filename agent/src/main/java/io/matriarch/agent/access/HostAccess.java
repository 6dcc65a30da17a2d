package io.matriarch.agent.access;

import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What PgBouncer's rules depend on besides the agent's configuration, and the files that follow from it. Those are remembered, because
 * with many roles and rules they take long, and clients wait for them in a switchover. For any thread.
 */
public final class HostAccess {

    /** The agent's user on PgBouncer's console. */
    public static final String CONSOLE_USER = "pgbouncer";

    /** Twice what one configuration needs. */
    private static final int MOST_FILES = 8;

    private record Key(ClusterSettings settings, RuleFiles rules, boolean outdated) {}

    private record Admitted(AgentConfig config, AdmittedNetworks networks) {}

    private volatile @Nullable Admitted admitted;
    private final RoleCatalog catalog;
    private final AcceptedRules accepted;
    private final Optional<String> inherited;
    private final Map<Key, String> files = new ConcurrentHashMap<>();

    /** @param inherited the pg_hba.conf that the server was adopted with */
    HostAccess(RoleCatalog catalog, Optional<String> inherited, AcceptedRules accepted) {
        this.accepted = accepted;
        this.catalog = catalog;
        this.inherited = inherited;
    }

    public static HostAccess unknown() {
        return new HostAccess(RoleCatalog.UNKNOWN, Optional.empty(), AcceptedRules.UNKNOWN);
    }

    RoleCatalog catalog() {
        return catalog;
    }

    AcceptedRules accepted() {
        return accepted;
    }

    Optional<String> inherited() {
        return inherited;
    }

    /** For the services of the instance's HAProxy. */
    public AdmittedNetworks admitted(AgentConfig config) {
        var known = admitted;
        if (known == null || !known.config().equals(config)) {
            known = new Admitted(
                    config, AccessRules.admitted(config.settings(), config.members(), inherited, accepted));
            admitted = known;
        }
        return known.networks();
    }

    /**
     * The HBA file of one of the instance's poolers.
     *
     * @param toPrimary whether the pooler's clients end up on the primary
     * @param forwards whether it connects to another pooler
     */
    public String file(AgentConfig config, boolean toPrimary, boolean forwards) {
        var lags = Member.delay(config.instance(), config.members(), config.settings())
                        .isPresent()
                || Member.isNostream(config.instance(), config.members());
        var key =
                new Key(config.settings(), AccessRules.files(config, toPrimary, inherited, accepted), forwards && lags);
        var text = files.get(key);
        if (text == null) {
            text = PoolerHba.of(
                    key.rules(), key.settings(), key.outdated() ? catalog.outdated() : catalog, CONSOLE_USER);
            if (files.size() >= MOST_FILES) {
                files.clear();
            }
            files.put(key, text);
        }
        return text;
    }
}
