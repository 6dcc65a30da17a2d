package io.matriarch.orchestrator.server;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.remote.RemoteTransportException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.orchestrator.cluster.ClusterDependencies;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.dns.OrchestratorTargets;
import io.matriarch.orchestrator.dns.ServiceDiscovery;
import io.matriarch.orchestrator.etcd.ClusterEtcds;
import io.matriarch.orchestrator.etcd.EtcdChanges;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.etcd.ServerEtcd;
import io.matriarch.orchestrator.etcdadmin.InstanceAddresses;
import io.matriarch.orchestrator.etcdadmin.ProbedVoters;
import io.matriarch.orchestrator.handover.HandoverSteps;
import io.matriarch.orchestrator.handover.SurveyingPlanner;
import io.matriarch.orchestrator.host.HostAccess;
import io.matriarch.orchestrator.host.HostCoordinator;
import io.matriarch.orchestrator.http.AccessPorts;
import io.matriarch.orchestrator.http.ApiTls;
import io.matriarch.orchestrator.http.HttpApi;
import io.matriarch.orchestrator.http.HttpPorts;
import io.matriarch.orchestrator.http.HttpSettings;
import io.matriarch.orchestrator.secret.SharedKeyAgreement;
import io.matriarch.orchestrator.sharding.ShardedClusters;
import io.matriarch.orchestrator.ssh.ConfigurationGuard;
import io.matriarch.orchestrator.ssh.SshConnector;
import io.matriarch.orchestrator.ssh.SshHandoverHosts;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsEndpoint;
import io.matriarch.orchestrator.webhook.Webhook;
import io.matriarch.orchestrator.webhook.Webhooks;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JdbcIdempotencyKeys;
import io.matriarch.persistence.journal.JdbcJournalHead;
import io.matriarch.persistence.projection.JournalEventFeed;
import io.matriarch.persistence.secret.KeyedFingerprints;
import io.matriarch.persistence.secret.SecretEncryption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An orchestrator node that runs. Started in the order in which one part needs the other, stopped in the reverse; agents and
 * PostgreSQL go on without it.
 */
public final class Orchestrator implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Orchestrator.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final AtomicBoolean ready = new AtomicBoolean();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private InetSocketAddress address = InetSocketAddress.createUnresolved("localhost", 0);
    private String trustedPem = "";

    private Orchestrator() {}

    /**
     * Starts a node, and blocks until it answers. Clusters may still be recovering, which {@code /readyz} tells.
     *
     * @param etcdFiles reads {@code matriarch.etcd} again
     * @throws io.matriarch.persistence.journal.JournalException when the journal cannot be opened
     * @throws IllegalStateException when a part does not start, with the reason
     */
    static Orchestrator start(OrchestratorSettings settings, List<Webhook> webhooks, Supplier<EtcdChoice> etcdFiles) {
        var orchestrator = new Orchestrator();
        try {
            orchestrator.open(
                    settings, webhooks, new ServerEtcd(settings.installation().etcd(), etcdFiles, Ticker.system()));
            return orchestrator;
        } catch (RuntimeException failed) {
            orchestrator.close();
            throw failed;
        }
    }

    private void open(OrchestratorSettings settings, List<Webhook> hooks, ServerEtcd etcd) {
        var encryption = SecretEncryption.open(
                settings.journal(),
                settings.journal().canBeShared() && !settings.seeds().isEmpty(),
                SecureRandoms.system(),
                (old, itsSecrets) -> OldClusters.requireStopped(
                        new JdbcEventLog(old), new EtcdSettings(etcd, itsSecrets), Ticker.system()));
        var journal = keep(encryption.database());
        var writes = keep(JournalWatch.begin(journal, Pause.real()));
        var blocking = keep(Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("blocking-", 0).factory()));
        var eventLog = new JdbcEventLog(journal.dataSource());
        var secrets = encryption.store();
        var authority = settings.tls().authority(secrets, InstantSource.system().instant(), SecureRandoms.system());
        trustedPem = authority.trustedPem();
        var etcds = new EtcdSettings(etcd, secrets);
        var etcdChanges = new EtcdChanges(etcd, etcds, new RandomIds(), Ticker.system(), Pause.real());
        var leaders = keep(new ClusterEtcds(etcdChanges, Ticker.system()));
        var guard = new ConfigurationGuard(secrets, eventLog::anyState, InstantSource.system(), authority);
        var connector = keep(new SshConnector(
                settings.ssh(), settings.installation(), secrets, guard, leaders::declared, Ticker.system()));
        var clustering = keep(Clustering.of(settings, journal));
        var peerTls = PeerTls.setup(authority, secrets, settings.remoteHost(), SecureRandoms.system());
        var webhooks = keep(new Webhooks(hooks, journal.dataSource(), InstantSource.system(), Pause.real()));
        var system = startAkka(settings, encryption, clustering, peerTls);
        webhooks.sendFrom(system);
        keep(SharedKeyAgreement.begin(encryption, system, Pause.real()));
        var random = RandomGenerator.of("L64X128MixRandom");
        var hosts = new SshHandoverHosts(connector, settings.installation());
        var dependencies = new ClusterDependencies(
                connector,
                leaders,
                new JdbcJournalHead(journal.dataSource(), blocking),
                InstantSource.system(),
                Ticker.system(),
                new RandomIds(),
                instance -> random,
                Optional.of(leaders),
                new HandoverSteps(hosts, leaders, secrets, blocking));
        var clusters = ShardedClusters.start(system, dependencies, eventLog::clusters, blocking);
        var changed = clusters.askingOnlyChanged(eventLog::heads, ServiceDiscovery::mayBeOutdated);
        var http = await(
                HttpApi.start(
                        system,
                        settings.http(),
                        out -> JournalCopy.backup(journal.dataSource(), out, Progress.NONE),
                        new HttpPorts(
                                clusters,
                                eventLog,
                                new JournalEventFeed(system),
                                secrets,
                                settings.installation().etcd(),
                                () -> ready.get() && clustering.isServing() && writes.isWritable(),
                                InstantSource.system(),
                                new KeyedFingerprints(
                                        new JdbcIdempotencyKeys(journal.dataSource()), secrets, SecureRandoms.system()),
                                AccessPorts.in(journal.dataSource()),
                                apiTls(settings, authority),
                                new SurveyingPlanner(
                                        hosts, leaders, settings.installation().etcd(), blocking),
                                connector.inspector(),
                                Optional.of(connector.repositoryHosts()),
                                Optional.of(etcdChanges),
                                Optional.of(coordinateHosts(clusters, changed, connector, etcds, eventLog, system)))),
                "the HTTP API cannot listen on %s:%d"
                        .formatted(settings.http().host(), settings.http().port()));
        parts.push(() -> await(http.stop(), "the HTTP API did not stop"));
        http.export(webhooks);
        address = http.address();
        becomeReady(clusters, blocking);
        keep(serviceDiscovery(settings, changed, eventLog, system));
        keep(SecretCleanup.begin(clusters, changed, eventLog, secrets, Pause.real()));
        keep(WarmupThread.begin(Pause.real()));
    }

    private HostAccess coordinateHosts(
            ClusterGateway clusters,
            ClusterGateway changed,
            SshConnector connector,
            EtcdSettings etcds,
            JdbcEventLog eventLog,
            ActorSystem<Void> system) {
        var programs = connector.hostPrograms();
        var voters = new ProbedVoters(
                state -> etcds.asOrchestrator(etcds.inUse(state.name(), state.settings())),
                new InstanceAddresses(
                        programs::addresses, new HostAliases(InetAddress::getAllByName), InstantSource.system()),
                InstantSource.system(),
                Pause.real());
        var access = new HostAccess(programs, voters, new Semaphore(0));
        keep(new HostCoordinator(
                clusters,
                changed,
                access,
                () -> ready.get() && isOldest(Cluster.get(system)),
                eventLog::end,
                InstantSource.system()));
        return access;
    }

    /** The rule of Akka's singletons: an unreachable member counts until it has been removed. */
    private static boolean isOldest(Cluster cluster) {
        var self = cluster.selfMember();
        return self.status().equals(MemberStatus.up())
                && StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                        .noneMatch(other -> other.isOlderThan(self));
    }

    private ServiceDiscovery serviceDiscovery(
            OrchestratorSettings settings, ClusterGateway clusters, JdbcEventLog eventLog, ActorSystem<Void> system) {
        return ServiceDiscovery.start(
                clusters,
                settings.targets().resolve("pgsql"),
                settings.hosts(),
                new OrchestratorTargets(
                        settings.targets().resolve("matriarch").resolve("orchestrators.yml"),
                        address,
                        settings.remoteHost(),
                        () -> hosts(Cluster.get(system)),
                        settings.http().tls()),
                eventLog::end,
                Pause.real());
    }

    private static ApiTls apiTls(OrchestratorSettings settings, CertificateAuthority authority) {
        var https = Optional.of(settings.http()).filter(HttpSettings::tls);
        return new ApiTls(
                Optional.of(authority),
                https.map(http -> TlsEndpoint.server(
                        authority, "Matriarch API", ApiNames.of(http.host(), http.names()), InstantSource.system())));
    }

    /** Every registered cluster is asked once: those answers mean that the journal works and all are recovered. */
    private void becomeReady(ShardedClusters clusters, ExecutorService blocking) {
        clusters.all()
                .whenCompleteAsync(
                        (views, failure) -> {
                            if (failure == null) {
                                ready.set(true);
                                log.info("ready, {} clusters", views.size());
                            } else if (!blocking.isShutdown()) {
                                log.warn("clusters are not responding: {}", failure.toString());
                                becomeReady(clusters, blocking);
                            }
                        },
                        blocking);
    }

    private ActorSystem<Void> startAkka(
            OrchestratorSettings settings, SecretEncryption encryption, Clustering clustering, Setup peerTls) {
        var journal = encryption.database();
        // The libraries' own defaults come last: they would hide what the journal says of itself.
        var config = clustering
                .akkaConfig()
                .withFallback(SharedKeyAgreement.akkaConfig(encryption))
                .withFallback(akkaConfig(settings))
                .withFallback(journal.akkaConfig())
                .withFallback(ConfigFactory.defaultReference())
                .resolve();
        var system = createAkka(
                settings,
                clustering.addTo(ActorSystemSetup.create(BootstrapSetup.create(config), journal.setup(), peerTls)));
        var ended = Termination.of(system);
        ended.thenRun(() -> terminated.complete(null));
        parts.push(() -> {
            system.terminate();
            await(ended, "the actor system did not stop");
        });
        clustering.join(system);
        return system;
    }

    private static ActorSystem<Void> createAkka(OrchestratorSettings settings, ActorSystemSetup setup) {
        try {
            return ActorSystem.create(Behaviors.<Void>empty(), "matriarch", setup);
        } catch (RemoteTransportException unbound) {
            throw new IllegalStateException(
                    "cannot bind the cluster port %s:%d (matriarch.cluster.listen): %s"
                            .formatted(settings.remoteHost(), settings.remotePort(), reason(unbound)),
                    unbound);
        }
    }

    private static Config akkaConfig(OrchestratorSettings settings) {
        return ConfigFactory.parseMap(Map.of("akka.remote.artery.canonical.hostname", settings.remoteHost()))
                .withFallback(
                        ConfigFactory.parseMap(Map.of("akka.remote.artery.canonical.port", settings.remotePort())))
                .withFallback(ConfigFactory.parseResources(Orchestrator.class.getClassLoader(), "matriarch-akka.conf"));
    }

    /** Of all orchestrators that belong together now. */
    private static List<String> hosts(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .flatMap(member -> member.address().getHost().stream())
                .toList();
    }

    /** Completes when the actor system has stopped: after {@link #close}, or because this node was removed from its cluster. */
    CompletionStage<Void> whenTerminated() {
        return terminated;
    }

    /** The root certificates that its clients need. */
    String trustedPem() {
        return trustedPem;
    }

    /** Where the HTTP API listens. */
    public InetSocketAddress address() {
        return address;
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    private static <T> T await(CompletionStage<T> stage, String otherwise) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new IllegalStateException(otherwise + ": " + reason(failed), failed.getCause());
        } catch (TimeoutException late) {
            throw new IllegalStateException("%s within %d s".formatted(otherwise, TIMEOUT.toSeconds()), late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(otherwise + ": interrupted", interrupted);
        }
    }

    /** What the innermost exception says: those around it speak of the libraries they come from. */
    private static String reason(Throwable failure) {
        var cause = failure.getCause();
        return cause == null ? Objects.requireNonNullElse(failure.getMessage(), failure.toString()) : reason(cause);
    }

    @Override
    public void close() {
        ready.set(false);
        while (!parts.isEmpty()) {
            var part = parts.pop();
            try {
                part.close();
            } catch (Exception failed) { // the signature of AutoCloseable; the rest is to be stopped all the same
                log.warn("{} did not stop cleanly", part, failed);
            }
        }
    }
}
