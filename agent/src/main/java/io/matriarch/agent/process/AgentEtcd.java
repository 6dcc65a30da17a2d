package io.matriarch.agent.process;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.move.ClusterKeyspace;
import io.matriarch.etcd.move.EtcdFollower;
import io.matriarch.etcd.vip.EtcdVirtualIpKey;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.Condition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's etcd clients. What they use is kept in {@code etcd.json}, because {@code config.json} may declare what does not work. */
final class AgentEtcd implements EtcdFollower.Owner, AutoCloseable {

    static final String FILE = "etcd.json";

    private static final Logger LOG = LoggerFactory.getLogger(AgentEtcd.class);

    private final Conditions conditions;
    private final EtcdConnection initial;
    private final EtcdLeaderLease lease;
    private final EtcdVirtualIpKey addressKey;
    private final EtcdFollower follower;
    private volatile AgentConfig config;
    private Optional<EtcdConnection> stored;
    private Optional<AgentFiles> files = Optional.empty();

    /** Connects to nothing yet. */
    AgentEtcd(AgentConfig config, Conditions conditions, Ticker ticker) {
        var directory = AgentFiles.directory(Path.of(config.baseDirectory()), config.instance());
        this.config = config;
        this.conditions = conditions;
        this.stored = read(directory.resolve(FILE));
        this.initial = stored.orElseGet(() -> declaredIn(config));
        var admission = new EtcdAdmission(initial.access());
        admission.keepAddressesIn(directory);
        this.lease = new EtcdLeaderLease(
                initial.endpoints(), admission, config.settings().namespace(), config.instance(), ticker);
        this.addressKey = EtcdVirtualIpKey.of(config, initial.endpoints(), admission, ticker);
        this.follower = new EtcdFollower(this, ticker);
    }

    /** A file without {@code state.json} beside it is left from an earlier cluster. */
    private static Optional<EtcdConnection> read(Path file) {
        try {
            return Files.exists(file) && Files.exists(file.resolveSibling("state.json"))
                    ? Optional.of(ProtocolJson.read(Files.readString(file), EtcdConnection.class))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.warn("cannot read {}, using the declared etcd: {}", file, unreadable.getMessage());
            return Optional.empty();
        }
    }

    private static EtcdConnection declaredIn(AgentConfig config) {
        return new EtcdConnection(config.etcdEndpoints(), config.etcdAccess().orElse(EtcdAccess.OPEN));
    }

    LeaderLease lease() {
        return lease;
    }

    EtcdVirtualIpKey addressKey() {
        return addressKey;
    }

    void start(AgentFiles own) throws IOException {
        if (stored.isEmpty()) {
            own.forgetEtcd();
        }
        files = Optional.of(own);
        follower.start(initial);
    }

    /** Returns at once. */
    void configure(AgentConfig next) {
        var before = config;
        config = next;
        if (!declaredIn(before).equals(declaredIn(next))) {
            follower.wake();
        }
    }

    @Override
    public EtcdConnection declared() {
        return declaredIn(config);
    }

    @Override
    public ClusterKeyspace keyspace() {
        return ClusterKeyspace.of(config.instance().cluster(), config.settings());
    }

    @Override
    public Optional<EtcdConnection> stored() {
        return stored;
    }

    @Override
    public void store(EtcdConnection inUse) {
        try {
            files.orElseThrow().save(inUse);
            stored = Optional.of(inUse);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write %s: %s".formatted(FILE, failed.getMessage()), failed);
        }
    }

    @Override
    public Runnable connect(EtcdConnection next) {
        var changes = List.of(lease.connect(next), addressKey.connect(next));
        return () -> changes.forEach(Runnable::run);
    }

    @Override
    public Optional<InstanceId> instance() {
        return Optional.of(config.instance());
    }

    @Override
    public void report(Optional<String> obstacle) {
        conditions.set(Condition.Code.ETCD, "etcd settings", obstacle);
    }

    @Override
    public void close() {
        follower.close();
        addressKey.close();
        lease.close();
    }
}
