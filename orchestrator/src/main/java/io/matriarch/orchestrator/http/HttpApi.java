package io.matriarch.orchestrator.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Materializer;
import akka.stream.javadsl.Tcp.ServerBinding;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.orchestrator.access.TokenVerifier;
import io.matriarch.orchestrator.activity.ActivityResource;
import io.matriarch.orchestrator.apply.ApplyPorts;
import io.matriarch.orchestrator.apply.ApplyResource;
import io.matriarch.orchestrator.apply.DeclaredSecrets;
import io.matriarch.orchestrator.apply.HandoverResource;
import io.matriarch.orchestrator.backup.RestorePlanning;
import io.matriarch.orchestrator.backup.RestoreResource;
import io.matriarch.orchestrator.backup.StanzaTakeoverResource;
import io.matriarch.orchestrator.host.HostResource;
import io.matriarch.orchestrator.job.JobResource;
import io.matriarch.orchestrator.journal.DetailResource;
import io.matriarch.orchestrator.journal.EventResource;
import io.matriarch.orchestrator.journal.EventStream;
import io.matriarch.orchestrator.journal.IncidentLogs;
import io.matriarch.orchestrator.journal.IncidentResource;
import io.matriarch.orchestrator.journal.JournalResource;
import io.matriarch.orchestrator.journal.ReplayResource;
import io.matriarch.orchestrator.logical.ImportResource;
import io.matriarch.orchestrator.logs.LogsResource;
import io.matriarch.orchestrator.metrics.Metrics;
import io.matriarch.orchestrator.operation.ClusterResource;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.operation.MaintenanceResource;
import io.matriarch.orchestrator.operation.OperationResource;
import io.matriarch.orchestrator.operation.Placements;
import io.matriarch.orchestrator.operation.ReconnectResource;
import io.matriarch.orchestrator.operation.RiskResource;
import io.matriarch.orchestrator.operation.RotateResource;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.site.SiteResource;
import io.matriarch.orchestrator.upgrade.MajorUpgradeResource;
import io.matriarch.persistence.backup.BackupFile;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The server of the API. */
public final class HttpApi implements AutoCloseable {

    private static final Duration HEARTBEAT = Duration.ofSeconds(2);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(25);
    private static final Duration FLUSH_DELAY = Duration.ofSeconds(1);

    private final List<Route> routes;
    private final Router router;
    private final Connections connections;
    private final Metrics metrics;
    private final ExecutorService blocking;

    private HttpApi(ActorSystem<?> system, HttpSettings settings, BackupFile.Source backup, HttpPorts ports) {
        this.blocking = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("http-blocking-", 0).factory());
        var journal = new AsyncJournal(ports.log(), blocking);
        this.metrics = new Metrics(ports.gateway(), ports.log(), blocking);
        ports.tls().authority().ifPresent(authority -> metrics.reportCaExpiry(authority.notAfter()));
        var access = ports.access();
        this.routes = routes(ports, journal, metrics, new JournalResource(backup, access.audit(), blocking));
        routes.addAll(new ActivityResource(ports.gateway(), ports.inspector(), Ticker.system(), blocking).routes());
        routes.addAll(new TokenResource(access.tokens(), ports.clock(), SecureRandoms.system(), blocking)
                .routes(this::routes, settings.token().isPresent()));
        var served = new ArrayList<>(routes);
        served.addAll(new ConsoleResource().routes());
        this.router = new Router(
                served,
                new Authenticator(
                        settings,
                        new TokenVerifier(access.tokens(), Ticker.system(), blocking),
                        ports.clock(),
                        blocking),
                new IdempotentResponses(ports.keys(), ports.clock(), new RandomIds(), Pause.real(), blocking),
                ports.ready(),
                Materializer.createMaterializer(system));
        this.connections = new Connections(system, serverSettings(system), router::handle);
    }

    private static List<Route> routes(HttpPorts ports, AsyncJournal journal, Metrics metrics, JournalResource backups) {
        var secrets = new DeclaredSecrets(ports.secrets(), journal, SecureRandoms.system());
        var placements = new Placements(ports.gateway(), journal, new HostAliases(InetAddress::getAllByName));
        var apply = new ApplyPorts(
                ports.gateway(),
                ports.etcd(),
                ports.etcdChanges(),
                ports.handovers(),
                ports.repositories(),
                ports.clock());
        var routes = new ArrayList<Route>();
        routes.addAll(new ProbeResource(ports.ready()).routes());
        routes.addAll(metrics.routes());
        routes.addAll(new ClusterResource(ports.gateway()).routes());
        routes.addAll(new ApplyResource(apply, journal, secrets, placements).routes());
        routes.addAll(new HandoverResource(apply, journal, secrets, placements).routes());
        routes.addAll(new CommandResource(ports.gateway()).routes(placements));
        routes.addAll(new MaintenanceResource(ports.gateway(), ports.clock()).routes());
        routes.addAll(MajorUpgradeResource.routes(ports.gateway()));
        routes.addAll(new ImportResource(ports.gateway(), ports.secrets(), journal, ports.clock()).routes());
        routes.addAll(new SiteResource(ports.gateway()).routes());
        routes.addAll(new ReconnectResource(ports.gateway()).routes());
        routes.addAll(new RotateResource(ports.gateway(), ports.secrets(), journal).routes());
        routes.addAll(new EventResource(journal, new EventStream(ports.feed(), HEARTBEAT), ports.clock()).routes());
        routes.addAll(new ReplayResource(ports.gateway(), journal).routes());
        routes.addAll(new DetailResource(ports.gateway(), journal).routes());
        var logs = new IncidentLogs(journal);
        routes.addAll(new IncidentResource(logs, ports.clock()).routes());
        routes.addAll(new OperationResource(ports.gateway(), logs, ports.clock()).routes());
        var planning = new RestorePlanning(ports.gateway(), logs, ports.clock());
        routes.addAll(new RestoreResource(planning).routes());
        routes.addAll(new StanzaTakeoverResource(planning).routes());
        routes.addAll(new JobResource(planning).routes());
        routes.addAll(new RiskResource(ports.gateway(), ports.clock()).routes());
        routes.addAll(new HostResource(ports.gateway(), ports.hosts(), placements, journal, new RandomIds()).routes());
        routes.addAll(new LogsResource(ports.gateway(), ports.inspector(), ports.clock()).routes());
        routes.addAll(new CaResource(ports.tls()).routes());
        routes.addAll(backups.routes());
        return routes;
    }

    /** Listens until {@code system} terminates. The result fails when the address cannot be bound. */
    public static CompletionStage<Running> start(
            ActorSystem<?> system, HttpSettings settings, BackupFile.Source backup, HttpPorts ports) {
        var api = new HttpApi(system, settings, backup, ports);
        return api.connections
                .bind(settings.host(), settings.port(), ports.tls().endpoint().map(endpoint -> endpoint::accepting))
                .thenApply(binding -> new Running(binding, api, system))
                .whenComplete((running, failure) -> {
                    if (failure != null) {
                        api.close();
                    }
                });
    }

    /** All routes, for {@code /v1/whoami} and the tests that generate the OpenAPI document. */
    List<Route> routes() {
        return routes;
    }

    private static ServerSettings serverSettings(ActorSystem<?> system) {
        var ours = ConfigFactory.parseString("""
                akka.http.server {
                  server-header = "matriarch"
                  transparent-head-requests = on
                  request-timeout = 120s
                  remote-address-attribute = on
                  parsing {
                    # Room for the longest reason, percent-encoded.
                    max-uri-length = 8k
                    # Room for the agreed harms of a command for a whole fleet.
                    max-header-value-length = 30k
                    # Each route has its own limit.
                    max-content-length = infinite
                    error-handler = "%s"
                    illegal-header-warnings = off
                  }
                }
                """.formatted(ProblemParsingErrorHandler.class.getName()));
        return ServerSettings.create(ours.withFallback(system.settings().config()));
    }

    @Override
    public void close() {
        connections.closeAll();
        metrics.close();
        blocking.shutdown();
    }

    /** A server that listens. */
    public static final class Running {

        private final ServerBinding binding;
        private final HttpApi api;
        private final ActorSystem<?> system;

        private Running(ServerBinding binding, HttpApi api, ActorSystem<?> system) {
            this.system = system;
            this.binding = binding;
            this.api = api;
        }

        public InetSocketAddress address() {
            return binding.localAddress();
        }

        /** Adds {@code meters} to {@code /metrics}. */
        public void export(MeterBinder meters) {
            api.metrics.export(meters);
        }

        List<Route> routes() {
            return api.routes();
        }

        /** Stops accepting connections, waits up to 25 s for running requests, then closes all connections. */
        public CompletionStage<Void> stop() {
            if (system.getWhenTerminated().toCompletableFuture().isDone()) {
                api.close();
                return CompletableFuture.completedStage(null);
            }
            return binding.unbind().thenCompose(_ -> drained()).thenRun(api::close);
        }

        /** Waits another second for responses that are complete but not yet written. */
        private CompletionStage<Void> drained() {
            var idle = api.router.whenIdle();
            return idle.toCompletableFuture().isDone()
                    ? idle
                    : idle.acceptEither(after(DRAIN_TIMEOUT), _ -> {}).thenCompose(_ -> after(FLUSH_DELAY));
        }

        private CompletionStage<Void> after(Duration delay) {
            var elapsed = new CompletableFuture<Void>();
            system.scheduler().scheduleOnce(delay, () -> elapsed.complete(null), system.executionContext());
            return elapsed;
        }
    }
}
