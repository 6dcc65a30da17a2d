package io.matriarch.core.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ProxyActivity.Connection;
import io.matriarch.protocol.activity.ProxyActivity.Link;
import io.matriarch.protocol.activity.ProxyActivity.Proxy;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClientTraceTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration WINDOW = Duration.ofMillis(100);
    private static final InstanceSpec PRIMARY =
            new InstanceSpec(InstanceId.parse("pg-1"), new NodeAddress("10.0.0.1"), DeclaredRole.PRIMARY);
    private static final InstanceId STANDBY = InstanceId.parse("pg-2");
    private static final Connection TO_POOLER = new Connection("10.0.0.2:40000", "10.0.0.1:6433");
    private static final Link BALANCED =
            new Link(Proxy.HAPROXY, 5433, TO_POOLER, Optional.of(new Connection("10.9.9.9:51000", "10.0.0.2:5433")));

    private static Link pooled(Proxy pool, Connection client) {
        return new Link(pool, 6433, Connection.toBackend(PRIMARY.id(), 7), Optional.of(client));
    }

    private static Optional<ProxyActivity> reading(Link... links) {
        return Optional.of(new ProxyActivity(List.of(links), List.of(), List.of()));
    }

    static Session session(int pid) {
        var none = Optional.<String>empty();
        return new Session(
                pid,
                "client backend",
                false,
                none,
                none,
                none,
                Optional.of("active"),
                none,
                NOW.minusSeconds(60),
                Optional.of(NOW.minusSeconds(1)),
                Optional.of(NOW),
                none,
                Optional.empty(),
                none,
                SessionOrigin.UNKNOWN);
    }

    private static SessionOrigin origin(Session session, Link before, Link after, Optional<ProxyActivity> standby) {
        var hosts = List.of(
                new ClientTrace.Host(PRIMARY.id(), PRIMARY.address(), reading(before), reading(after)),
                new ClientTrace.Host(STANDBY, new NodeAddress("10.0.0.2"), standby, standby));
        return new ClientTrace(hosts, List.of(new NodeAddress("10.1.0.1")), WINDOW)
                .addTo(new ServerActivity(NOW, 1, 100, List.of(session), 0, List.of()), PRIMARY, 5432)
                .sessions()
                .getFirst()
                .origin();
    }

    private static Optional<String> clientOf(Session session) {
        var link = pooled(Proxy.SESSION_POOL, TO_POOLER);
        return origin(session, link, link, reading(BALANCED)).client();
    }

    @Test
    void followsASessionThroughAPoolerAndTheBalancerOfAnotherHost() {
        var link = pooled(Proxy.TRANSACTION_POOL, TO_POOLER);

        assertThat(origin(session(7), link, link, reading(BALANCED)))
                .isEqualTo(new SessionOrigin(
                        Optional.of("10.9.9.9:51000"), List.of("haproxy pg-2:5433", "pgbouncer pg-1:6433"), true));
    }

    @Test
    void namesNoClientIfThePoolerHasChangedItBetweenTheReadings() {
        var next = pooled(Proxy.SESSION_POOL, new Connection("10.0.0.2:40001", "10.0.0.1:6433"));

        assertThat(origin(session(7), pooled(Proxy.SESSION_POOL, TO_POOLER), next, reading(BALANCED))
                        .client())
                .isEmpty();
    }

    @Test
    void trustsASharedConnectionOnlyForATransactionThatIsOlderThanTheFirstReading() {
        var young = session(7).withTransactionStart(Optional.of(NOW.minusMillis(99)));
        var shared = pooled(Proxy.TRANSACTION_POOL, TO_POOLER);

        assertThat(origin(young, shared, shared, reading(BALANCED)).client()).isEmpty();
        assertThat(clientOf(young)).contains("10.9.9.9:51000");
    }

    @Test
    void takesNoHostWhoseProxiesAreUnknownForTheClient() {
        var link = pooled(Proxy.SESSION_POOL, TO_POOLER);
        var incomplete = Optional.of(new ProxyActivity(List.of(), List.of(), List.of("HAProxy cannot be read")));

        assertThat(origin(session(7), link, link, Optional.empty()).client()).isEmpty();
        assertThat(origin(session(7), link, link, incomplete).client()).isEmpty();
        assertThat(origin(session(7), link, link, reading()).client()).contains("10.0.0.2:40000");
        assertThat(clientOf(session(8).withPeer(Optional.of("10.1.0.1:5")))).isEmpty();
        assertThat(clientOf(session(8).withPeer(Optional.of("10.1.0.11:5")))).contains("10.1.0.11:5");
    }

    @Test
    void tellsConnectionsFromOnePortApartByTheirDestination() {
        var link = pooled(Proxy.SESSION_POOL, TO_POOLER);

        assertThat(origin(session(8).withPeer(Optional.of("10.0.0.2:40000")), link, link, reading(BALANCED))
                        .via())
                .isEmpty();
    }

    @Test
    void aConnectionFromAMemberThatNoProxyHasMayBeOneThatAProxyHasClosed() {
        assertThat(clientOf(session(8))).isEmpty();
        assertThat(clientOf(session(8).withPeer(Optional.of("10.0.0.2:1")))).isEmpty();
        assertThat(clientOf(session(8).withRole(Optional.of("postgres")))).contains("local");
        assertThat(clientOf(session(8).withPeer(Optional.of("10.9.9.9:1")))).contains("10.9.9.9:1");
    }

    @Test
    void anOrderForAPooledSessionHoldsForItsTransactionUnlessASessionPoolsClientIsBusy() {
        var own = session(7)
                .withOrigin(new SessionOrigin(Optional.of("10.9.9.9:1"), List.of("pgbouncer pg-1:6433"), false));
        var shared =
                own.withOrigin(new SessionOrigin(Optional.empty(), own.origin().via(), true));
        var idle = own.withTransactionStart(Optional.empty());
        var later = NOW.plusSeconds(5);

        assertThat(terminating(own, later).transactionStart()).isEqualTo(own.transactionStart());
        assertThat(terminating(idle, later).stateChange()).isEqualTo(idle.stateChange());
        assertThat(terminating(shared, NOW).transactionStart()).isEqualTo(own.transactionStart());
        assertThat(terminating(own, NOW).transactionStart()).isEmpty();
        assertThat(terminating(own.withPeer(Optional.of("10.9.9.9:1")), later).transactionStart())
                .isEmpty();
    }

    private static SessionOrder terminating(Session session, Instant now) {
        return SessionOrders.command(PRIMARY.id(), session, SessionOrder.Action.TERMINATE, now)
                .order();
    }

    @Test
    void spellsAnAddressAlikeForAllPrograms() {
        assertThat(Connection.endpoint("::ffff:10.0.0.1", 5)).isEqualTo("10.0.0.1:5");
        assertThat(Connection.endpoint("fd00::1", 5)).isEqualTo(Connection.endpoint("FD00:0::0:1%eth0", 5));
        assertThat(Connection.endpoint("unix", 6432)).isEqualTo("local");
    }
}
