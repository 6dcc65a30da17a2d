package io.matriarch.etcd.vip;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchResponse;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.Budget;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdCalls;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdWire;
import io.matriarch.etcd.client.HourlyCompaction;
import io.matriarch.etcd.client.KeyStream;
import io.matriarch.etcd.lease.ClusterLocation;
import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.etcd.lease.LeaderTransactions;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@link VirtualIpKey} on a real etcd. The key is bound to a lease that lasts for the hold time and is renewed with each
 * write, so it disappears with its cluster. A node that has watched the key does not wait for that: etcd expires leases
 * late, and extends them all when it elects a leader.
 */
public final class EtcdVirtualIpKey implements VirtualIpKey {

    private final Ticker ticker;
    private final EtcdChannels channels;
    private final String key;
    private final String epochKey;
    private final String self;
    private Optional<VirtualIpObservation> seen = Optional.empty();
    private volatile long lastResponseNanos;
    private Optional<KeyStream> stream = Optional.empty();
    private Optional<Long> lease = Optional.empty();
    private Duration leaseTtl = Duration.ZERO;
    private final HourlyCompaction compaction = new HourlyCompaction();
    private volatile boolean compacts = true;

    /**
     * Connects to nothing yet.
     *
     * @param endpoints URLs of etcd's members, tried in turn
     * @param admission the credentials for etcd
     * @param namespace prefix of all clusters' keys, such as {@code /pg/}
     */
    public EtcdVirtualIpKey(
            List<String> endpoints, EtcdAdmission admission, String namespace, InstanceId self, Ticker ticker) {
        // No cluster name contains a dot, so this cannot collide with a cluster's keys. Every release uses this key.
        this(
                endpoints,
                admission,
                LeaderKeys.of(namespace + ".address/", self.cluster()).leader(),
                namespace,
                self,
                ticker);
    }

    /** In an external etcd the key is below the cluster's prefix, to which its user may be confined. */
    public static EtcdVirtualIpKey of(
            AgentConfig config, List<String> endpoints, EtcdAdmission admission, Ticker ticker) {
        var namespace = config.settings().namespace();
        var self = config.instance();
        return config.settings().usesExternalEtcd()
                ? new EtcdVirtualIpKey(
                        endpoints,
                        admission,
                        LeaderKeys.of(namespace, self.cluster()).named("address"),
                        namespace,
                        self,
                        ticker)
                : new EtcdVirtualIpKey(endpoints, admission, namespace, self, ticker);
    }

    private EtcdVirtualIpKey(
            List<String> endpoints,
            EtcdAdmission admission,
            String key,
            String namespace,
            InstanceId self,
            Ticker ticker) {
        this.ticker = ticker;
        this.channels = new EtcdChannels(endpoints, admission);
        this.key = key;
        this.epochKey = LeaderKeys.of(namespace, self.cluster()).epoch();
        this.self = self.value();
        this.lastResponseNanos = ticker.nanos();
    }

    /** Connects to other endpoints, or with other credentials. Calls go there once the result is run. */
    public Runnable connect(EtcdConnection next) {
        return channels.connect(next, ticker);
    }

    @Override
    public Duration watch(Duration quiet, Duration timeout) {
        var silent = Duration.ofNanos(ticker.nanos() - lastResponseNanos);
        var listens = stream.isPresent() && !stream.get().hasEnded();
        if (listens && silent.compareTo(quiet) < 0) {
            return quiet.minus(silent);
        }
        var before = seen().map(VirtualIpObservation::keyRevision);
        var now = read(timeout).map(VirtualIpObservation::keyRevision);
        // A stream that has ended or has missed a change is replaced.
        if (now.isPresent() && !(listens && now.equals(before))) {
            listen();
        }
        return quiet;
    }

    private void listen() {
        stream.ifPresent(KeyStream::cancel);
        stream = Optional.of(KeyStream.open(channels.preferred(), List.of(key), this::onChange));
    }

    private void onChange(WatchResponse response) {
        var now = ticker.nanos();
        lastResponseNanos = now;
        for (var event : response.getEventsList()) {
            var written = event.getKv();
            var there = event.getType() == Event.EventType.PUT
                    ? Optional.of(EtcdWire.stored(written))
                    : Optional.<EtcdTransaction.Stored>empty();
            see(new VirtualIpObservation(there, written.getModRevision(), now));
        }
    }

    private synchronized Optional<VirtualIpObservation> seen() {
        return seen;
    }

    private synchronized VirtualIpObservation see(VirtualIpObservation now) {
        var known = seen.map(earlier -> earlier.and(now)).orElse(now);
        seen = Optional.of(known);
        return known;
    }

    /** A read is never older than what was known before it was sent, unless it comes from another etcd or a restored one. */
    private synchronized VirtualIpObservation seeRead(VirtualIpObservation read, long knownRevision) {
        if (read.revision() < knownRevision) {
            seen = Optional.empty();
        }
        return see(read);
    }

    @Override
    public Optional<VirtualIpObservation> read(Duration timeout) {
        long known = seen().map(VirtualIpObservation::revision).orElse(0L);
        var request = EtcdWire.request(LeaderTransactions.readOne(key));
        var reply =
                channels.ask(Budget.of(ticker, timeout), (channel, limit) -> EtcdCalls.txn(channel, request, limit));
        return reply instanceof EtcdReply.Answer<EtcdTransaction.Answer>(var answer)
                ? Optional.of(seeRead(
                        new VirtualIpObservation(LeaderTransactions.one(answer), answer.revision(), ticker.nanos()),
                        known))
                : Optional.empty();
    }

    @Override
    public Outcome take(VirtualIpRecord record, VirtualIpObservation last, Duration timeout) {
        stream.ifPresent(KeyStream::cancel);
        stream = Optional.empty();
        var budget = Budget.of(ticker, timeout);
        var ttl = Duration.ofSeconds(record.hold().plusMillis(999).toSeconds());
        // A lease stays until its TTL ends, so repeated attempts share one.
        if (lease.isEmpty() || !ttl.equals(leaseTtl)) {
            if (!(channels.ask(budget, (channel, limit) -> EtcdCalls.grant(channel, ttl, limit))
                    instanceof EtcdReply.Answer<Long>(var leaseId))) {
                return Outcome.UNKNOWN;
            }
            lease = Optional.of(leaseId);
            leaseTtl = ttl;
        }
        return write(record, new Condition.Unchanged(key, last.keyRevision()), lease.orElseThrow(), budget);
    }

    @Override
    public Outcome renew(VirtualIpRecord record, Duration timeout) {
        return lease.map(leaseId ->
                        write(record, new Condition.HasValue(key, record.text()), leaseId, Budget.of(ticker, timeout)))
                .orElse(Outcome.REFUSED);
    }

    /**
     * Compares the epoch key too: once a successor has acquired a later epoch, no renewal may keep the address here.
     */
    private Outcome write(VirtualIpRecord record, Condition condition, long leaseId, Budget budget) {
        var request = EtcdWire.request(new EtcdTransaction(
                List.of(condition, new Condition.HasValue(epochKey, new EpochRecord(record.epoch(), self).text())),
                List.of(new Operation.Write(key, record.text(), leaseId)),
                List.of(new Operation.Read(epochKey))));
        return switch (channels.ask(
                budget, (channel, limit) -> EtcdCalls.keepAliveAndRead(channel, leaseId, request, limit))) {
            case EtcdReply.Answer<EtcdStep.KeepAliveResult>(var beat) -> {
                if (!beat.answer().succeeded()) {
                    yield LeaderTransactions.one(beat.answer())
                                    .flatMap(ClusterLocation::whyElsewhere)
                                    .isPresent()
                            ? Outcome.UNKNOWN
                            : Outcome.REFUSED;
                }
                compact(beat.answer().revision(), budget);
                yield Outcome.WRITTEN;
            }
            case EtcdReply.NoSuchLease<EtcdStep.KeepAliveResult> _ -> {
                lease = Optional.empty();
                yield Outcome.REFUSED;
            }
            case EtcdReply.NoAnswer<EtcdStep.KeepAliveResult> _ -> Outcome.UNKNOWN;
        };
    }

    /** etcd does not compact by default, and would keep some 300,000 of these writes a day for ever. */
    private void compact(long revision, Budget budget) {
        compaction
                .due(revision, ticker.nanos())
                .filter(_ -> compacts)
                .ifPresent(old -> channels.ask(budget, (channel, limit) -> EtcdCalls.compact(channel, old, limit)));
    }

    /** Whether to compact etcd's history while writing the key. The default is true. */
    public void compacts(boolean on) {
        compacts = on;
    }

    @Override
    public void release(Duration timeout) {
        lease.ifPresent(leaseId -> channels.ask(
                Budget.of(ticker, timeout), (channel, limit) -> EtcdCalls.revoke(channel, leaseId, limit)));
        lease = Optional.empty();
    }

    @Override
    public void close() {
        channels.close();
    }
}
