package io.matriarch.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.EtcdLock;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.etcd.testing.TestAuthority;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real etcd whose certificate is valid for 127.0.0.1 and etcd.test, and a fake name service. */
@Timeout(60)
final class NamedEtcdIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Test
    void verifiesTheNameAndNeedsDnsOnlyOnce(@TempDir Path directory) {
        var authority = new TestAuthority(directory);
        var admission = new EtcdAdmission(new EtcdAccess(
                Optional.of(authority.authorities()), Optional.of(authority.sign("agent")), Optional.empty()));
        var hanging = new CompletableFuture<InetAddress[]>();
        var addresses = new InetAddress[] {InetAddress.ofLiteral("127.0.0.3"), InetAddress.ofLiteral("127.0.0.1")};
        HostAliases.Resolver failing = name -> {
            throw new UnknownHostException(name);
        };
        try (var etcd = TestEtcd.guarded(authority)) {
            var literal = etcd.endpoints().getFirst();
            var named = literal.replace("127.0.0.1", "etcd.test");

            admission.keepAddressesIn(directory, failing);
            assertThat(acquire(literal + "#etcd.test", admission)).isInstanceOf(EtcdLock.Outcome.Held.class);
            assertThat(acquire(literal + "#other.test", admission))
                    .asString()
                    .contains("No subject alternative DNS name matching other.test");
            assertThat(acquire(named, admission)).asString().contains("etcd.test does not resolve");

            for (var resolver : List.<HostAliases.Resolver>of(_ -> addresses, failing, _ -> hanging.join())) {
                admission.keepAddressesIn(directory, resolver);
                assertThat(acquire(named, admission)).isInstanceOf(EtcdLock.Outcome.Held.class);
            }

            admission.keepAddressesIn(directory, _ -> new InetAddress[] {addresses[1]});
            assertThat(acquire(named.replace("etcd.", "other."), admission))
                    .asString()
                    .contains("No subject alternative DNS name matching other.test");
        } finally {
            hanging.complete(addresses);
        }
    }

    @Test
    void followsANameToItsNewAddress() {
        var answer = new AtomicReference<>(InetAddress.ofLiteral("127.0.0.3"));
        var addresses = new EtcdAddresses("etcd.test", _ -> new InetAddress[] {answer.get()}, Optional.empty());
        assertThat(addresses.current()).containsExactly(answer.get());

        answer.set(InetAddress.ofLiteral("127.0.0.4"));

        Eventually.within(TIMEOUT, () -> addresses.current().equals(List.of(answer.get())));
    }

    /** With a new client, as after a restart. */
    private static EtcdLock.Outcome acquire(String url, EtcdAdmission admission) {
        try (var lock = new EtcdLock(List.of(url), admission, Ticker.system())) {
            return lock.acquire("/key", "owner", TIMEOUT, TIMEOUT);
        }
    }
}
