package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * The external upstream of a standby cluster. Its clients write all the time, and it is restarted soon after its host
 * is back. Its events are not part of the trial's history, because no checker judges it.
 */
public final class ExternalPrimary {

    private static final InstanceId SELF = new InstanceId(new ClusterName("pg-elsewhere"), 1);
    private static final NodeAddress ADDRESS = new NodeAddress("10.9.9.9");
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(100);
    private static final int BYTES = 200;

    /** The bytes that a lagging replacement lacks: half a second of writes. */
    private static final int LACKING = 1_000;

    private final VirtualTime time;
    private final VirtualPostgres postgres;
    private final ServerSettings settings = new ServerSettings(
            SELF,
            ADDRESS,
            ClusterSettings.defaults(),
            List.of(),
            new Secret("postgres"),
            new Secret("replicator"),
            new TreeMap<>());
    private boolean ready;

    /** It has no data until {@link #start}. */
    public ExternalPrimary(
            VirtualTime time, RandomSource randomSource, Calibration calibration, Network network, Peers peers) {
        this.time = time;
        postgres = new VirtualPostgres(
                SELF,
                ADDRESS,
                time,
                randomSource,
                calibration,
                network,
                peers,
                new History(time, History.Precision.MOMENTS));
        postgres.server().published = "";
    }

    /** How it is named in an inventory. */
    public UpstreamSpec spec() {
        return new UpstreamSpec(ADDRESS, settings.cluster().port());
    }

    public VirtualPostgres postgres() {
        return postgres;
    }

    public NetworkHost place() {
        return NetworkHost.of(SELF);
    }

    /** Whether it is initialized and can be cloned. */
    public boolean isReady() {
        return ready;
    }

    /** Initializes and starts it, and its clients begin to write. */
    public void start() {
        work(
                new ServerWork.Initialize(),
                () -> work(
                        new ServerWork.StartPrimary(),
                        () -> work(new ServerWork.Converge(), () -> {
                            ready = true;
                            write();
                        })));
    }

    public void crash() {
        postgres.hostCrashed(false);
    }

    /** Boots its host and starts the server. */
    public void boot() {
        postgres.hostBooted();
        run();
    }

    /**
     * Replaces it with a primary on the next timeline, at the same address. With {@code behind}, that lacks WAL which
     * standbys may have.
     */
    public void failOver(boolean behind) {
        var server = postgres.server();
        if (!server.isWritable()) {
            return;
        }
        postgres.killPostmaster();
        var data = server.data();
        data.endAt(behind ? Math.max(data.redo, data.flushed - LACKING) : data.flushed);
        data.fork(SELF);
        run();
    }

    private void run() {
        work(new ServerWork.StartPrimary(), () -> {});
    }

    private void work(ServerWork work, Runnable next) {
        postgres.perform(work, settings, _ -> {}, result -> {
            if (result.equals(new WorkResult.Plain(new Outcome.Done()))) {
                next.run();
            } else {
                time.after(BETWEEN_WRITES, () -> work(work, next));
            }
        });
    }

    private void write() {
        postgres.write(0, BYTES, time.nowNanos(), _ -> {});
        time.after(BETWEEN_WRITES, this::write);
    }
}
