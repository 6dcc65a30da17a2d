package io.matriarch.orchestrator.server;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import akka.cluster.typed.JoinSeedNodes;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.EtcdLock;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.journal.JournalWarmup;
import io.matriarch.persistence.journal.OrchestratorRegistry;
import io.matriarch.persistence.journal.OrchestratorRegistry.Entry;
import io.matriarch.persistence.journal.OrchestratorRegistry.Member;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Membership of one of several orchestrators. The journal's {@link OrchestratorRegistry} decides who forms the Akka cluster, so that no
 * seed is special, and ends a member that has been replaced. The split-brain resolver decides who is removed.
 */
final class SeveralOrchestrators implements Clustering {

    private static final Logger LOG = LoggerFactory.getLogger(SeveralOrchestrators.class);
    private static final Duration WHILE_JOINING = Duration.ofMillis(250);
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration ETCD_CHECK = Duration.ofSeconds(10);

    private final List<String> seeds;
    private final String leasePrefix;
    private final Optional<EtcdLock> lock;
    private final OrchestratorRegistry registry;
    private final Ticker ticker;
    private final Pause pause;

    private volatile Optional<Running> running = Optional.empty();
    private volatile Optional<Long> generation = Optional.empty();
    private volatile boolean journalFails;

    private record Running(Cluster cluster, Member self, Thread thread) {}

    SeveralOrchestrators(OrchestratorSettings settings, DataSource journal, Ticker ticker, Pause pause) {
        var etcd = settings.installation().etcd();
        this.seeds = settings.seeds();
        // No cluster has a dot in its name.
        this.leasePrefix = settings.etcdNamespace().replaceAll("/+$", "") + "/.orchestrators/";
        this.lock = Optional.of(etcd.configured())
                .filter(endpoints -> !endpoints.isEmpty())
                .map(endpoints -> new EtcdLock(endpoints, etcd.admission(endpoints), ticker));
        this.registry = new OrchestratorRegistry(journal);
        this.ticker = ticker;
        this.pause = pause;
    }

    @Override
    public Config akkaConfig() {
        var strategy = lock.isPresent() ? "lease-majority" : "keep-majority";
        return ConfigFactory.parseMap(Map.of("akka.cluster.split-brain-resolver.active-strategy", strategy))
                .withFallback(ConfigFactory.parseResources(getClass().getClassLoader(), "matriarch-several.conf"));
    }

    @Override
    public ActorSystemSetup addTo(ActorSystemSetup setup) {
        return lock.map(etcd -> setup.and(new SplitBrainLease.Access(etcd, this::leaseKey, ticker, pause)))
                .orElse(setup);
    }

    /** One key for each Akka cluster: installations that share an etcd do not compete. */
    private Optional<String> leaseKey() {
        return generation.map(id -> leasePrefix + Long.toHexString(id));
    }

    @Override
    public void join(ActorSystem<?> system) {
        var cluster = Cluster.get(system);
        var self = member(cluster.selfMember().uniqueAddress());
        var thread = Thread.ofVirtual().name("membership").unstarted(() -> run(cluster, self));
        running = Optional.of(new Running(cluster, self, thread));
        JournalWarmup.run(system).thenRun(thread::start);
    }

    @Override
    public boolean isServing() {
        return generation.isPresent()
                && !journalFails
                && running.filter(now -> isUp(now.cluster())).isPresent();
    }

    private void run(Cluster cluster, Member self) {
        try {
            joinOrForm(cluster, self);
            if (register(cluster, self)) {
                Thread.ofVirtual().name("etcd-check").start(this::checkEtcd);
                sendHeartbeats(cluster, self);
            }
            if (isUp(cluster)) {
                LOG.error("the journal lists other orchestrators without this one; leaving the cluster");
                generation = Optional.empty();
                cluster.manager().tell(new Down(cluster.selfMember().address()));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void joinOrForm(Cluster cluster, Member self) throws InterruptedException {
        var rule = Optional.<FormationRule>empty();
        var contacts = List.<Address>of();
        var formed = false;
        while (!isUp(cluster)) {
            try {
                if (!formed && members(cluster).isEmpty()) {
                    var others = registry.others(self);
                    var now = ticker.nanos();
                    rule = Optional.of(
                            rule.orElseGet(() -> new FormationRule(others, now)).after(others, now));
                    formed = rule.get().mayForm(now) && registry.form(self, others);
                    if (formed) {
                        LOG.info("no other orchestrator is running; forming a new cluster");
                        cluster.manager().tell(Join.create(cluster.selfMember().address()));
                    } else if (!contacts.equals(contacts(cluster, others))) {
                        contacts = contacts(cluster, others);
                        LOG.info("trying to join the orchestrators at {}", hostsAndPorts(contacts));
                        cluster.manager().tell(new JoinSeedNodes(contacts));
                    }
                    journalWorks();
                }
            } catch (JournalException failed) {
                // The others could not write their heartbeats either.
                rule = Optional.empty();
                journalFailed(failed);
            }
            pause.pause(WHILE_JOINING);
        }
    }

    /** Without its own address: Akka lets the first seed form a cluster by itself. */
    private List<Address> contacts(Cluster cluster, List<Entry> others) {
        var self = cluster.selfMember().address();
        return Stream.concat(
                        seeds.stream(), others.stream().map(row -> row.member().address()))
                .map(address -> AddressFromURIString.parse("akka://%s@%s".formatted(self.system(), address)))
                .filter(address -> !address.equals(self))
                .distinct()
                .toList();
    }

    /** Returns false if the journal is in use by another cluster. */
    private boolean register(Cluster cluster, Member self) throws InterruptedException {
        while (true) {
            try {
                var entered = registry.enter(self, members(cluster));
                journalWorks();
                entered.ifPresent(id -> generation = Optional.of(id));
                return entered.isPresent();
            } catch (JournalException failed) {
                journalFailed(failed);
                pause.pause(HEARTBEAT);
            }
        }
    }

    /** Returns when the row of this orchestrator is gone. */
    private void sendHeartbeats(Cluster cluster, Member self) throws InterruptedException {
        Set<Member> known = new LinkedHashSet<>();
        while (true) {
            try {
                if (!registry.heartbeat(self)) {
                    return;
                }
                journalWorks();
                var members = members(cluster);
                if (isUp(cluster) && !known.equals(members)) {
                    known.stream().filter(old -> !members.contains(old)).forEach(old -> registry.remove(self, old));
                    known = members;
                    LOG.info(
                            "orchestrators: {}",
                            members.stream().map(Member::address).toList());
                }
            } catch (JournalException failed) {
                journalFailed(failed);
            }
            pause.pause(HEARTBEAT);
        }
    }

    /** Also loads etcd's client, which takes too long when the lease is needed. */
    private void checkEtcd() {
        if (lock.isEmpty()) {
            LOG.warn("matriarch.etcd.endpoints is not set: after a network partition only a majority of the"
                    + " orchestrators continues without a restart");
        }
        lock.flatMap(etcd -> leaseKey().flatMap(key -> check(etcd, key)))
                .ifPresent(reason -> LOG.warn(
                        "cannot write the split-brain lease under {} (matriarch.cluster.etcd-namespace): {}",
                        leasePrefix,
                        reason));
    }

    /** Twice, because on a busy host the first try is spent on loading classes. */
    private static Optional<String> check(EtcdLock etcd, String key) {
        return etcd.check(key, ETCD_CHECK).flatMap(_ -> etcd.check(key, ETCD_CHECK));
    }

    private void journalFailed(JournalException failure) {
        if (!journalFails && !Thread.currentThread().isInterrupted()) {
            LOG.warn("the journal is unavailable: {}", failure.getMessage());
        }
        journalFails = true;
    }

    private void journalWorks() {
        if (journalFails) {
            LOG.info("the journal is available again");
        }
        journalFails = false;
    }

    private static boolean isUp(Cluster cluster) {
        return cluster.selfMember().status().equals(MemberStatus.up());
    }

    private static Set<Member> members(Cluster cluster) {
        return new LinkedHashSet<>(
                StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                        .map(member -> member(member.uniqueAddress()))
                        .toList());
    }

    private static Member member(UniqueAddress address) {
        return new Member(hostAndPort(address.address()), address.longUid());
    }

    private static List<String> hostsAndPorts(List<Address> addresses) {
        return addresses.stream().map(SeveralOrchestrators::hostAndPort).toList();
    }

    private static String hostAndPort(Address address) {
        return address.getHost().orElseThrow() + ":" + address.getPort().orElseThrow();
    }

    /** Deletes its row, so that the next orchestrator to start need not wait for its heartbeat. */
    @Override
    public void close() {
        lock.ifPresent(EtcdLock::close);
        running.ifPresent(now -> {
            now.thread().interrupt();
            if (!journalFails) {
                registry.remove(now.self(), now.self());
            }
        });
    }
}
