package io.matriarch.lease;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchResponse;
import io.matriarch.lease.EtcdTransaction.Condition;
import io.matriarch.lease.EtcdTransaction.Operation;
import io.matriarch.lease.internal.EtcdConnection;
import io.matriarch.lease.internal.Residence;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.runtime.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@link AddressKey} on a real etcd. The key is bound to a lease that lasts for the hold time and is renewed with each
 * write, so it disappears with its cluster. A node that has watched the key does not wait for that: etcd expires leases
 * late, and extends them all when it elects a leader.
 */
public final class EtcdAddressKey implements AddressKey {

    private final Ticker ticker;
    private final EtcdChannels channels;
    private final String key;
    private final String epochKey;
    private final String self;
    private Optional<AddressSight> seen = Optional.empty();
    private volatile long heardNanos;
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
    public EtcdAddressKey(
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
    public static EtcdAddressKey of(
            AgentConfig config, List<String> endpoints, EtcdAdmission admission, Ticker ticker) {
        var namespace = config.settings().namespace();
        var self = config.instance();
        return config.settings().usesExternalEtcd()
                ? new EtcdAddressKey(
                        endpoints,
                        admission,
                        LeaderKeys.of(namespace, self.cluster()).named("address"),
                        namespace,
                        self,
                        ticker)
                : new EtcdAddressKey(endpoints, admission, namespace, self, ticker);
    }

    private EtcdAddressKey(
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
        this.heardNanos = ticker.nanos();
    }

    /** Connects to other endpoints, or with other credentials. Calls go there once the result is run. */
    public Runnable connect(EtcdConnection next) {
        return channels.connect(next, ticker);
    }

    @Override
    public Duration follow(Duration quiet, Duration patience) {
        var silent = Duration.ofNanos(ticker.nanos() - heardNanos);
        var listens = stream.isPresent() && !stream.get().hasEnded();
        if (listens && silent.compareTo(quiet) < 0) {
            return quiet.minus(silent);
        }
        var before = seen().map(AddressSight::keyRevision);
        var now = look(patience).map(AddressSight::keyRevision);
        // A stream that has ended or has missed a change is replaced.
        if (now.isPresent() && !(listens && now.equals(before))) {
            listen();
        }
        return quiet;
    }

    private void listen() {
        stream.ifPresent(KeyStream::cancel);
        stream = Optional.of(KeyStream.open(channels.preferred(), List.of(key), this::hear));
    }

    private void hear(WatchResponse response) {
        var now = ticker.nanos();
        heardNanos = now;
        for (var event : response.getEventsList()) {
            var written = event.getKv();
            var there = event.getType() == Event.EventType.PUT
                    ? Optional.of(EtcdWire.stored(written))
                    : Optional.<EtcdTransaction.Stored>empty();
            see(new AddressSight(there, written.getModRevision(), now));
        }
    }

    private synchronized Optional<AddressSight> seen() {
        return seen;
    }

    private synchronized AddressSight see(AddressSight now) {
        var known = seen.map(earlier -> earlier.and(now)).orElse(now);
        seen = Optional.of(known);
        return known;
    }

    /** A read is never older than what was known before it was sent, unless it comes from another etcd or a restored one. */
    private synchronized AddressSight seeRead(AddressSight read, long knownRevision) {
        if (read.revision() < knownRevision) {
            seen = Optional.empty();
        }
        return see(read);
    }

    @Override
    public Optional<AddressSight> look(Duration patience) {
        long known = seen().map(AddressSight::revision).orElse(0L);
        var request = EtcdWire.request(LeaderTransactions.readOne(key));
        var reply =
                channels.ask(Budget.of(ticker, patience), (channel, limit) -> EtcdCalls.txn(channel, request, limit));
        return reply instanceof EtcdReply.Answer<EtcdTransaction.Answer>(var answer)
                ? Optional.of(seeRead(
                        new AddressSight(LeaderTransactions.one(answer), answer.revision(), ticker.nanos()), known))
                : Optional.empty();
    }

    @Override
    public Outcome take(AddressRecord record, AddressSight last, Duration patience) {
        stream.ifPresent(KeyStream::cancel);
        stream = Optional.empty();
        var budget = Budget.of(ticker, patience);
        var ttl = Duration.ofSeconds(record.hold().plusMillis(999).toSeconds());
        // A lease stays until its TTL ends, so repeated attempts share one.
        if (lease.isEmpty() || !ttl.equals(leaseTtl)) {
            if (!(channels.ask(budget, (channel, limit) -> EtcdCalls.grant(channel, ttl, limit))
                    instanceof EtcdReply.Answer<Long>(var leaseId))) {
                return Outcome.SILENT;
            }
            lease = Optional.of(leaseId);
            leaseTtl = ttl;
        }
        return write(record, new Condition.Unchanged(key, last.keyRevision()), lease.orElseThrow(), budget);
    }

    @Override
    public Outcome renew(AddressRecord record, Duration patience) {
        return lease.map(leaseId ->
                        write(record, new Condition.Says(key, record.text()), leaseId, Budget.of(ticker, patience)))
                .orElse(Outcome.REFUSED);
    }

    /**
     * Compares the epoch key too: once a successor has acquired a later epoch, no renewal may keep the address here.
     */
    private Outcome write(AddressRecord record, Condition condition, long leaseId, Budget budget) {
        var request = EtcdWire.request(new EtcdTransaction(
                List.of(condition, new Condition.Says(epochKey, new EpochRecord(record.epoch(), self).text())),
                List.of(new Operation.Write(key, record.text(), leaseId)),
                List.of(new Operation.Read(epochKey))));
        return switch (channels.ask(budget, (channel, limit) -> EtcdCalls.beat(channel, leaseId, request, limit))) {
            case EtcdReply.Answer<LeaseStep.Beat>(var beat) -> {
                if (!beat.answer().succeeded()) {
                    yield LeaderTransactions.one(beat.answer())
                                    .flatMap(Residence::whyElsewhere)
                                    .isPresent()
                            ? Outcome.SILENT
                            : Outcome.REFUSED;
                }
                forget(beat.answer().revision(), budget);
                yield Outcome.WRITTEN;
            }
            case EtcdReply.NoSuchLease<LeaseStep.Beat> _ -> {
                lease = Optional.empty();
                yield Outcome.REFUSED;
            }
            case EtcdReply.Silence<LeaseStep.Beat> _ -> Outcome.SILENT;
        };
    }

    /** etcd does not compact by default, and would keep some 300,000 of these writes a day for ever. */
    private void forget(long revision, Budget budget) {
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
    public void release(Duration patience) {
        lease.ifPresent(leaseId -> channels.ask(
                Budget.of(ticker, patience), (channel, limit) -> EtcdCalls.revoke(channel, leaseId, limit)));
        lease = Optional.empty();
    }

    @Override
    public void close() {
        channels.close();
    }
}
