package io.matriarch.etcd.client;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A password login on one connection. etcd answers with a token, which is valid until etcd drops it. Hashing the
 * password is slow, so a login continues after its caller has timed out, and the next caller uses the result.
 */
final class EtcdLogin {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** Hashing a password takes etcd a tenth of a second, for which its other clients may have to wait. */
    private static final Duration BACKOFF = Duration.ofSeconds(2);

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The token for an etcd that has authentication off. It may be turned on at any time. */
    private static final String NO_AUTHENTICATION = "";

    private final Channel channel;
    private final EtcdAccess.Login user;
    private @Nullable CompletableFuture<String> token;
    private volatile @Nullable Authorized authorized;

    /** Begins when etcd refuses the password. */
    private volatile Optional<Budget> backoff = Optional.empty();

    EtcdLogin(Channel channel, EtcdAccess.Login user) {
        this.channel = channel;
        this.user = user;
    }

    /** A token outlives its connection, and a new login would make an etcd that is already slow hash the password. */
    synchronized void inheritToken(EtcdLogin earlier) {
        var known = earlier.authorized;
        if (known != null && earlier.user.equals(user)) {
            token = CompletableFuture.completedFuture(known.token());
        }
    }

    /** The channel with a token; logs in if necessary. */
    private Channel authenticated(Budget budget) {
        return with(await(token(budget.ticker()), budget));
    }

    /** Requests that were refused with the same token share one new login. */
    <T> T ask(Budget budget, EtcdChannels.Call<T> call) {
        var login = token(budget.ticker());
        var used = await(login, budget);
        try {
            return call.on(with(used), budget.remaining());
        } catch (StatusRuntimeException refusal) {
            if (!lacksValidToken(used, refusal)) {
                throw refusal;
            }
            forget(login);
            return call.on(authenticated(budget), budget.remaining());
        }
    }

    @SuppressWarnings("ReferenceEquality") // a later login must stay
    private synchronized void forget(CompletableFuture<String> login) {
        if (token == login) {
            token = null;
        }
    }

    private static String await(CompletableFuture<String> login, Budget budget) {
        try {
            return login.get(budget.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
    }

    /** The channel with the current token, without waiting for a login. etcd refuses requests that lack one. */
    synchronized Channel asKnown() {
        return token == null || token.isCompletedExceptionally() ? channel : with(token.getNow(NO_AUTHENTICATION));
    }

    /** Whether a login is running, or waits for its next attempt. */
    synchronized boolean isUnderWay() {
        return token != null
                && (!token.isDone() || !backoff.map(Budget::isSpent).orElse(true));
    }

    /**
     * Whether etcd has refused the request for lack of a valid token, and so has done nothing. Either it has dropped
     * the token, or authentication has just been turned on. In that case it takes the certificate's common name for the
     * user, and usually knows no such user.
     *
     * @see <a href="https://github.com/etcd-io/etcd/blob/release-3.4/etcdserver/api/v3rpc/rpctypes/error.go">the errors
     *     of etcd's API</a>
     */
    private static boolean lacksValidToken(String used, StatusRuntimeException refusal) {
        var status = refusal.getStatus();
        var said = status.getDescription() == null ? "" : status.getDescription();
        return switch (status.getCode()) {
            case UNAUTHENTICATED -> true;
            case INVALID_ARGUMENT ->
                said.contains("user name is empty") || said.contains("revision of auth store is old");
            case PERMISSION_DENIED -> used.equals(NO_AUTHENTICATION);
            default -> false;
        };
    }

    private synchronized CompletableFuture<String> token(Ticker ticker) {
        var known = token;
        if (known == null
                || (known.isCompletedExceptionally()
                        && backoff.map(Budget::isSpent).orElse(true))) {
            known = logIn(ticker);
            token = known;
        }
        return known;
    }

    private CompletableFuture<String> logIn(Ticker ticker) {
        var answer = new CompletableFuture<String>();
        AuthGrpc.newStub(channel)
                .withDeadlineAfter(LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                .authenticate(
                        AuthenticateRequest.newBuilder()
                                .setName(user.user())
                                .setPassword(user.password().value())
                                .build(),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(AuthenticateResponse response) {
                                answer.complete(response.getToken());
                            }

                            @Override
                            public void onError(Throwable failure) {
                                var code = Status.fromThrowable(failure).getCode();
                                if (code == Status.Code.INVALID_ARGUMENT) {
                                    backoff = Optional.of(Budget.of(ticker, BACKOFF));
                                }
                                if (code == Status.Code.FAILED_PRECONDITION) {
                                    answer.complete(NO_AUTHENTICATION);
                                } else {
                                    answer.completeExceptionally(failure);
                                }
                            }

                            @Override
                            public void onCompleted() {}
                        });
        return answer;
    }

    private record Authorized(String token, Channel channel) {}

    /** The same object for the same token: a {@link KeyStream} knows its connection by it. */
    private Channel with(String known) {
        if (known.equals(NO_AUTHENTICATION)) {
            return channel;
        }
        var last = authorized;
        if (last == null || !last.token().equals(known)) {
            var headers = new Metadata();
            headers.put(TOKEN, known);
            last = new Authorized(
                    known, ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
            authorized = last;
        }
        return last.channel();
    }
}
