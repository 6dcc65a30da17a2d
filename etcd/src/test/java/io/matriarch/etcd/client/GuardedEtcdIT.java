package io.matriarch.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.etcd.testing.TestAuthority;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.etcd.watch.EtcdLeaderWatch;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdAccess.Login;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An etcd as careful people run it: it speaks TLS alone, to those with a certificate, and wants them to log in. */
@Timeout(60)
class GuardedEtcdIT {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Login AGENT = new Login("matriarch", new Secret("a pass:word"));

    private final TestAuthority authority;
    private final Path elsewhere;

    GuardedEtcdIT(@TempDir Path directory) throws IOException {
        authority = new TestAuthority(Files.createDirectory(directory.resolve("ours")));
        elsewhere = Files.createDirectory(directory.resolve("theirs"));
    }

    @Test
    void onlyWhoShowsACertificateIsLetIn() {
        try (var etcd = TestEtcd.guarded(authority)) {
            var known = access(Optional.empty());
            var stranger = new EtcdAccess(known.authorities(), Optional.empty(), Optional.empty());
            var admission = new EtcdAdmission(stranger);

            try (var lease = lease(etcd, admission)) {
                assertThat(lease.acquire(new Epoch(1), TTL, Duration.ofSeconds(2)))
                        .isInstanceOf(Acquisition.Unknown.class);

                admission.renew(known);
                assertThat(lease.acquire(new Epoch(1), TTL, PATIENCE)).isInstanceOf(Acquisition.Taken.class);
            }
        }
    }

    @Test
    void anEtcdThatSomebodyElseHasSignedForIsNotSpokenTo() {
        try (var etcd = TestEtcd.guarded(authority)) {
            var known = access(Optional.empty());
            var deceived = new EtcdAccess(
                    Optional.of(new TestAuthority(elsewhere).authorities()), known.identity(), Optional.empty());

            try (var lease = lease(etcd, new EtcdAdmission(deceived))) {
                assertThat(lease.acquire(new Epoch(1), TTL, PATIENCE))
                        .isInstanceOfSatisfying(
                                Acquisition.Unknown.class,
                                unknown -> assertThat(unknown.toString()).contains("PKIX"));
            }
        }
    }

    /** etcd forgets all logins when it starts anew, and asks nobody for one until it is told to. */
    @Test
    void logsInWhenItHasToAndAgainWhenThatIsForgotten() {
        try (var etcd = TestEtcd.guarded(authority);
                var lease = lease(etcd, new EtcdAdmission(access(Optional.of(AGENT))));
                var watch =
                        new EtcdLeaderWatch(new EtcdChoice(List.of(), access(Optional.of(AGENT))), Ticker.system())) {
            var taken = lease.acquire(new Epoch(1), TTL, PATIENCE);
            assertThat(taken).isInstanceOf(Acquisition.Taken.class);
            var held = ((Acquisition.Taken) taken).lease();
            var seen = new ConcurrentLinkedQueue<String>();
            // As an inventory has them, which knows nothing of certificates.
            var declared = etcd.endpoints().stream()
                    .map(url -> url.replace("https:", "http:"))
                    .toList();
            watch.watch(new ClusterName("pg-test"), "/pg/", declared, key -> seen.add(key.toString()));

            enableLogins(etcd);
            assertThat(lease.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
            etcd.restart();
            assertThat(lease.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);

            seen.clear();
            lease.release(held, PATIENCE);
            Eventually.within(PATIENCE, () -> !seen.isEmpty());
        }
    }

    @Test
    void requestsThatAreRefusedTogetherShareOneLoginAndAWrongPasswordIsNotRepeatedAtOnce() throws Exception {
        var logins = new AtomicInteger();
        var counter = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                logins.incrementAndGet();
                return next.newCall(method, options);
            }
        };
        var admission = new EtcdAdmission(access(Optional.of(AGENT)));
        try (var etcd = TestEtcd.guarded(authority);
                var channels = new EtcdChannels(etcd.endpoints(), admission, counter);
                var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            enableLogins(etcd);
            var budget = Budget.of(Ticker.system(), PATIENCE);
            var together = new Phaser(10);
            Callable<EtcdReply<Boolean>> request = () -> channels.ask(budget, (_, _) -> {
                if (together.getPhase() == 0) {
                    together.arriveAndAwaitAdvance();
                    throw Status.UNAUTHENTICATED.asRuntimeException();
                }
                return true;
            });
            for (var answer : clients.invokeAll(Collections.nCopies(10, request))) {
                assertThat(answer.get()).isInstanceOf(EtcdReply.Answer.class);
            }
            assertThat(logins).hasValue(2);

            channels.ask(budget, (_, _) -> {
                throw Status.DEADLINE_EXCEEDED.asRuntimeException();
            });
            assertThat(request.call()).isInstanceOf(EtcdReply.Answer.class);
            assertThat(logins).as("a timeout keeps the token").hasValue(2);

            admission.renew(access(Optional.of(new Login(AGENT.user(), new Secret("outdated")))));
            for (var attempt = 0; attempt < 5; attempt++) {
                assertThat(request.call()).asString().contains("authentication failed");
            }
            assertThat(logins).hasValue(3);
        }
    }

    /** From 3.5.28 on, etcd refuses it. */
    @Test
    void aCompactionByAUserOtherThanRootIsNoFailureOfTheMember() {
        try (var etcd = TestEtcd.guarded(authority);
                var channels = new EtcdChannels(etcd.endpoints(), new EtcdAdmission(access(Optional.of(AGENT))))) {
            enableLogins(etcd);

            assertThat(channels.<Boolean>ask(
                            Budget.of(Ticker.system(), PATIENCE),
                            (channel, limit) -> EtcdCalls.compact(channel, 1, limit)))
                    .isInstanceOf(EtcdReply.Answer.class);
        }
    }

    private static void enableLogins(TestEtcd etcd) {
        etcd.ctl("role", "add", "ha");
        etcd.ctl("role", "grant-permission", "ha", "readwrite", "--prefix=true", "/pg/");
        etcd.ctl("user", "add", AGENT.user() + ":" + AGENT.password().value());
        etcd.ctl("user", "grant-role", AGENT.user(), "ha");
        etcd.ctl("user", "add", "root:root");
        etcd.ctl("user", "grant-role", "root", "root");
        etcd.ctl("auth", "enable");
    }

    private EtcdAccess access(Optional<Login> login) {
        return new EtcdAccess(Optional.of(authority.authorities()), Optional.of(authority.sign("an-agent")), login);
    }

    private static LeaderLease lease(TestEtcd etcd, EtcdAdmission admission) {
        return new EtcdLeaderLease(etcd.endpoints(), admission, "/pg/", InstanceId.parse("pg-test-1"), Ticker.system());
    }
}
