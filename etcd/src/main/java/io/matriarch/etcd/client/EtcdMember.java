package io.matriarch.etcd.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one member of etcd. It is replaced after a failure. */
final class EtcdMember {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdMember.class);
    /** A member that was restored to an earlier state may hang on a later token, so timeouts do not keep one for ever. */
    private static final Duration KEEP_TOKEN = Duration.ofSeconds(30);

    private final EtcdEndpoint endpoint;
    private final EtcdAdmission admission;
    private final EventLoopGroup loop;
    private final Optional<EtcdNameResolvers> resolvers;
    private final List<ClientInterceptor> interceptors;
    private final AtomicReference<@Nullable Connection> open = new AtomicReference<>();
    private volatile boolean failing;

    /** The first requests also load the client's classes, so their timeout is not logged as a failure of etcd. */
    private volatile boolean hasAsked;

    private volatile boolean closed;
    private volatile boolean logsFailures = true;
    /** How long the last request took; 0 if it failed. */
    private volatile long latencyNanos;

    /** Begins at the first timeout since the last answer or other error. */
    private volatile Optional<Budget> keepsToken = Optional.empty();

    private Optional<EtcdLogin> lastLogin = Optional.empty();

    /**
     * A connection that was opened with {@code access}.
     *
     * @param login present if the credentials have a user and a password
     */
    private record Connection(ManagedChannel channel, EtcdAccess access, Optional<EtcdLogin> login) {

        <T> T ask(Budget budget, EtcdChannels.Call<T> call) {
            return login.isPresent() ? login.get().ask(budget, call) : call.on(channel, budget.remaining());
        }
    }

    EtcdMember(
            EtcdEndpoint endpoint, EtcdAdmission admission, EventLoopGroup loop, List<ClientInterceptor> interceptors) {
        this.endpoint = endpoint;
        this.admission = admission;
        this.loop = loop;
        this.resolvers = endpoint.isLiteral()
                ? Optional.empty()
                : Optional.of(new EtcdNameResolvers(endpoint, admission.addressesOf(endpoint.host())));
        this.interceptors = interceptors;
    }

    /** For a caller that reports failures itself. */
    EtcdMember withoutLog() {
        logsFailures = false;
        return this;
    }

    /** One of {@code parts} of the budget, or more if the last answer took about that long. */
    Budget share(Budget budget, int parts) {
        var left = budget.remaining().toNanos();
        return Budget.of(budget.ticker(), Duration.ofNanos(Math.clamp(latencyNanos * 3 / 2, left / parts, left)));
    }

    /** @throws StatusRuntimeException if the request has failed, or its outcome is unknown */
    <T> T ask(Budget budget, EtcdChannels.Call<T> call) {
        var isFirst = !hasAsked;
        var connection = connection();
        try {
            var sent = budget.ticker().nanos();
            var value = connection.ask(budget, call);
            latencyNanos = budget.ticker().nanos() - sent;
            keepsToken = Optional.empty();
            answered();
            return value;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                latencyNanos = 0;
                keepsToken = isTimeout(e.getStatus())
                        ? keepsToken.or(() -> Optional.of(Budget.of(budget.ticker(), KEEP_TOKEN)))
                        : Optional.empty();
                discard(connection);
                if (!isFirst || e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
                    failed(describe(e.getStatus()));
                }
            }
            throw e;
        } finally {
            hasAsked = true;
        }
    }

    /** etcd knows the deadline too, and may be the first to report it. */
    private static boolean isTimeout(Status status) {
        var description = String.valueOf(status.getDescription());
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || description.contains("deadline exceeded")
                || description.contains("request timed out");
    }

    /** For a stream, right after {@link #ask} was answered. */
    Channel channel() {
        var connection = connection();
        return connection.login.map(EtcdLogin::asKnown).orElse(connection.channel);
    }

    private synchronized Connection connection() {
        var current = open.get();
        if (current != null && current.access.equals(admission.access())) {
            return current;
        }
        var fresh = newConnection();
        open.set(fresh);
        if (closed) {
            fresh.channel.shutdownNow();
        }
        if (current != null) {
            current.channel.shutdown();
        }
        return fresh;
    }

    private Connection newConnection() {
        try {
            var access = admission.forNewConnection();
            var channel = connect(access);
            var login = access.login().map(user -> new EtcdLogin(channel, user));
            if (keepsToken.filter(time -> !time.isSpent()).isPresent()) {
                login.ifPresent(next -> lastLogin.ifPresent(next::inheritToken));
            }
            lastLogin = login;
            return new Connection(channel, access, login);
        } catch (UncheckedIOException | IllegalArgumentException unusable) {
            throw Status.UNAVAILABLE.withDescription(unusable.getMessage()).asRuntimeException();
        }
    }

    @SuppressWarnings("deprecation") // the replacement of nameResolverFactory is a registry for the whole JVM
    private ManagedChannel connect(EtcdAccess access) {
        var builder = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .disableRetry()
                // With a fixed window gRPC sends no ping after each response.
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .intercept(interceptors);
        resolvers.ifPresent(builder::nameResolverFactory);
        endpoint.tlsName().ifPresent(name -> builder.overrideAuthority(name + ":" + endpoint.port()));
        var encrypted = endpoint.encrypted() || access.encrypts();
        return (encrypted ? builder.sslContext(EtcdTls.of(access)) : builder.usePlaintext()).build();
    }

    private void answered() {
        if (failing) {
            failing = false;
            LOG.info("etcd at {} is available again", endpoint);
        }
    }

    private void discard(Connection connection) {
        var isLoggingIn = connection.login.filter(EtcdLogin::isUnderWay).isPresent();
        if (!isLoggingIn && open.compareAndSet(connection, null)) {
            // Not shutdownNow: calls of other threads on it end by their own deadlines.
            connection.channel.shutdown();
        }
    }

    private void failed(String why) {
        if (logsFailures && !failing && !closed) {
            failing = true;
            LOG.warn(
                    "etcd at {} {}: {}",
                    endpoint,
                    why.equals(EtcdSpace.NOSPACE) ? "rejects writes" : "is unreachable",
                    why);
        }
    }

    void close() {
        closed = true;
        var current = open.getAndSet(null);
        if (current != null) {
            current.channel.shutdownNow();
        }
    }

    static String describe(Status status) {
        var cause = status.getCause();
        var description = cause != null && cause.getMessage() != null ? cause.getMessage() : status.getDescription();
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "timed out";
            case RESOURCE_EXHAUSTED ->
                String.valueOf(description).contains("database space exceeded")
                        ? EtcdSpace.NOSPACE
                        : "RESOURCE_EXHAUSTED (" + description + ")";
            case UNAVAILABLE -> "unavailable" + (description == null ? "" : " (" + description + ")");
            default -> status.getCode() + (description == null ? "" : " (" + description + ")");
        };
    }

    @Override
    public String toString() {
        return endpoint.toString();
    }
}
