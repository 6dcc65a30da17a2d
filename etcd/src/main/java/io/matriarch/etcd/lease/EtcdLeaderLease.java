package io.matriarch.etcd.lease;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.Budget;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdCalls;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdSpace;
import io.matriarch.etcd.client.GrpcEtcdCaller;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** {@link LeaderLease} on a real etcd: runs the steps of {@link LeaseProtocol} within the caller's timeout. */
public final class EtcdLeaderLease implements LeaderLease {

    private final Ticker ticker;
    private final EtcdChannels channels;
    private final LeaseProtocol protocol;
    private final ReentrantLock publishing = new ReentrantLock();

    /**
     * Connects to nothing yet.
     *
     * @param endpoints URLs of etcd's members, tried in turn
     * @param admission the credentials for etcd
     * @param namespace prefix of all clusters' keys, such as {@code /pg/}
     * @throws IllegalArgumentException when there is no endpoint, or one is not {@code http(s)://<host>:<port>}
     */
    public EtcdLeaderLease(
            List<String> endpoints, EtcdAdmission admission, String namespace, InstanceId self, Ticker ticker) {
        this(new EtcdChannels(endpoints, admission), namespace, self, ticker);
    }

    /** For an etcd without TLS or authentication. */
    public EtcdLeaderLease(List<String> endpoints, String namespace, InstanceId self, Ticker ticker) {
        this(endpoints, new EtcdAdmission(EtcdAccess.OPEN), namespace, self, ticker);
    }

    EtcdLeaderLease(EtcdChannels channels, String namespace, InstanceId self, Ticker ticker) {
        this.ticker = ticker;
        this.channels = channels;
        this.protocol = new LeaseProtocol(namespace, self);
    }

    /** The leader key of another instance, over the same connections. Closing either closes both. */
    public EtcdLeaderLease forInstance(String namespace, InstanceId other) {
        return new EtcdLeaderLease(channels, namespace, other, ticker);
    }

    /** Connects to other endpoints, or with other credentials. Calls go there once the result is run. */
    public Runnable connect(EtcdConnection next) {
        return channels.connect(next, ticker);
    }

    @Override
    public void configure(ClusterSettings settings) {
        protocol.configure(settings);
    }

    @Override
    public Acquisition acquire(Epoch epoch, Claim claim, Duration ttl, Duration timeout) {
        return channels.result(protocol.acquire(epoch, claim, ttl), Budget.of(ticker, timeout));
    }

    @Override
    public Recording recordStandbys(LeaseHandle lease, StandbyRecord next, long seenRevision, Duration timeout) {
        return channels.result(protocol.recordStandbys(lease, next, seenRevision), Budget.of(ticker, timeout));
    }

    @Override
    public boolean recordLag(LeaseHandle lease, boolean ahead, Duration timeout) {
        return channels.result(protocol.recordLag(lease, ahead), Budget.of(ticker, timeout));
    }

    @Override
    public Renewal resume(LeaseHandle lease, Duration timeout) {
        return renew(lease, timeout);
    }

    @Override
    public Renewal renew(LeaseHandle lease, Duration timeout) {
        return channels.result(protocol.renew(lease), Budget.of(ticker, timeout));
    }

    @Override
    public Renewal affirm(LeaseHandle lease, Duration timeout) {
        return channels.result(protocol.affirm(lease), Budget.of(ticker, timeout));
    }

    @Override
    public Release release(LeaseHandle lease, Duration timeout) {
        return channels.result(protocol.release(lease), Budget.of(ticker, timeout));
    }

    @Override
    public boolean publish(Publication publication, Duration timeout) {
        var budget = Budget.of(ticker, timeout);
        try {
            if (!publishing.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            return channels.result(protocol.publish(publication), budget);
        } finally {
            publishing.unlock();
        }
    }

    @Override
    public Optional<SortedMap<String, String>> readPublished(List<String> names, Duration timeout) {
        return channels.result(protocol.readPublished(names), Budget.of(ticker, timeout));
    }

    @Override
    public Optional<EtcdSpace> space(Duration timeout) {
        return channels.ask(Budget.of(ticker, timeout), EtcdCalls::space)
                        instanceof EtcdReply.Answer<Optional<EtcdSpace>>(var space)
                ? space
                : Optional.empty();
    }

    @Override
    public void compact(long revision, Duration timeout) {
        channels.ask(Budget.of(ticker, timeout), (channel, limit) -> EtcdCalls.compact(channel, revision, limit));
    }

    @Override
    public Optional<EtcdCaller> caller() {
        return Optional.of(new GrpcEtcdCaller(channels, ticker));
    }

    @Override
    public void close() {
        channels.close();
    }
}
