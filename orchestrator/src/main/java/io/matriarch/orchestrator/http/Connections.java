package io.matriarch.orchestrator.http;

import akka.NotUsed;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.Attributes.CancellationStrategy;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import akka.stream.Supervision;
import akka.stream.TLSClosing;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.TLS;
import akka.stream.javadsl.TLSPlacebo;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.access.PendingConnections;
import io.matriarch.orchestrator.access.Quota;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import scala.jdk.javaapi.DurationConverters;

/**
 * Accepts connections within the {@link Limits}, and puts TLS and Akka's HTTP layer on each. Akka's own listener would
 * stop accepting at its limit even if unauthenticated clients hold all connections, and would parse half a megabyte of
 * their headers.
 */
final class Connections {

    /** The kernel's accept queue, in which a burst of connections waits. */
    private static final int BACKLOG = 1_024;

    /** As in Akka's own listener: without the delay a cancellation can overtake the response that explains it. */
    private static final Attributes DELAYED_CANCELLATION =
            Attributes.apply(new CancellationStrategy(Attributes.cancellationStrategyAfterDelay(
                    DurationConverters.toScala(Duration.ofMillis(100)), Attributes.cancellationStrategyFailStage())));

    /** Answers one request. */
    @FunctionalInterface
    interface Handler {
        CompletionStage<HttpResponse> handle(HttpRequest request, Connection connection);
    }

    private final ActorSystem<?> system;
    private final ServerSettings settings;
    private final Handler handler;
    private final Materializer materializer;
    private final PendingConnections<Connection> pending =
            new PendingConnections<>(Limits.PENDING_CONNECTIONS, Ticker.system());
    private final Quota admitted = new Quota(Limits.CONNECTIONS, Limits.CONNECTIONS_PER_TOKEN);
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    Connections(ActorSystem<?> system, ServerSettings settings, Handler handler) {
        this.system = system;
        this.settings = settings;
        this.handler = handler;
        this.materializer = Materializer.matFromSystem(system);
    }

    /** @param tls gives each connection an engine in server mode; empty for plain HTTP */
    CompletionStage<Tcp.ServerBinding> bind(
            String host,
            int port,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Supplier<SSLEngine>> tls) {
        var transport =
                tls.map(engines -> TLS.create(engines, TLSClosing.eagerClose())).orElseGet(Connections::plain);
        return Tcp.get(system)
                .bind(host, port, BACKLOG, List.of(), false, Optional.of(Limits.IDLE_TIMEOUT))
                .mapAsync(1, incoming -> whenSlotIsFree().thenApply(_ -> serve(incoming, transport, tls.isPresent())))
                .withAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
                .to(Sink.ignore())
                .run(materializer);
    }

    void closeAll() {
        open.forEach(Connection::close);
    }

    private CompletionStage<NotUsed> whenSlotIsFree() {
        var delay = pending.delay();
        var slot = new CompletableFuture<NotUsed>();
        if (delay.isZero()) {
            slot.complete(NotUsed.getInstance());
        } else {
            materializer.scheduleOnce(DurationConverters.toScala(delay), () -> slot.complete(NotUsed.getInstance()));
        }
        return slot;
    }

    private Connection serve(
            Tcp.IncomingConnection incoming,
            BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> transport,
            boolean secure) {
        var connection = new Connection();
        var peer = incoming.remoteAddress();
        open.add(connection);
        pending.add(connection, peer.getAddress().getHostAddress()).ifPresent(Connection::close);
        var head = new FirstRequestHeaders();
        var http = Flow.<HttpRequest>create()
                .mapAsync(1, request -> handler.handle(secure ? asHttps(request) : request, connection))
                .join(Http.get(system).serverLayer(settings, Optional.of(peer)));
        var bytes = Flow.<SslTlsInbound>create()
                .filter(inbound -> connection.closeUnless(
                        !(inbound instanceof SessionBytes received) || head.isWithinLimit(received.bytes())))
                .via(http)
                .join(transport);
        var closed = incoming.handleWith(
                Flow.<ByteString>create()
                        .via(connection.killSwitch.flow())
                        .via(bytes)
                        .via(connection.killSwitch.flow())
                        .watchTermination(Keep.right())
                        .addAttributes(DELAYED_CANCELLATION),
                materializer);
        closed.whenComplete((_, _) -> connection.onClosed());
        return connection;
    }

    private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> plain() {
        return BidiFlow.<SslTlsOutbound, SslTlsOutbound, SessionBytes, SslTlsInbound>fromFunctions(out -> out, in -> in)
                .atop(TLSPlacebo.getInstance());
    }

    private static HttpRequest asHttps(HttpRequest request) {
        return request.withUri(request.getUri().scheme("https"));
    }

    /** One TCP connection. It is pending until a request on it is authenticated. */
    final class Connection {

        private final SharedKillSwitch killSwitch = KillSwitches.shared("connection");
        private final Cancellable timeout =
                materializer.scheduleOnce(DurationConverters.toScala(Limits.PENDING_TIMEOUT), this::closeIfPending);
        private Quota.Share share = () -> {};

        private Connection() {}

        /**
         * Counts it for {@code caller} from now on; a proxy sends the requests of several callers on one connection.
         *
         * @throws Rejection when that exceeds a limit
         */
        synchronized void admit(Caller caller) {
            share.release();
            if (!open.contains(this)) {
                return;
            }
            var reserved = caller.role() == ApiRole.VIEWER ? Limits.CONNECTIONS_NOT_FOR_VIEWERS : 0;
            share = admitted.take(caller.name(), 1, reserved)
                    .orElseThrow(() -> new Rejection(
                            Fault.TOO_MANY,
                            "too many open connections; the limits are %d for a token and %d in all"
                                    .formatted(Limits.CONNECTIONS_PER_TOKEN, Limits.CONNECTIONS - reserved)));
            pending.remove(this);
            timeout.cancel();
        }

        private boolean closeUnless(boolean acceptable) {
            if (!acceptable) {
                close();
            }
            return acceptable;
        }

        private void closeIfPending() {
            if (pending.remove(this)) {
                close();
            }
        }

        private void close() {
            killSwitch.shutdown();
        }

        private synchronized void onClosed() {
            open.remove(this);
            pending.remove(this);
            timeout.cancel();
            share.release();
        }
    }
}
