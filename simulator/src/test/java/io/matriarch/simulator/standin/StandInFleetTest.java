package io.matriarch.simulator.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdSpace;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StandInFleetTest {

    private static final InstanceId PRIMARY = InstanceId.parse("pg-test-1");
    private static final InstanceId STANDBY = InstanceId.parse("pg-test-2");
    private static final NodeAddress ADDRESS = new NodeAddress("127.1.0.1");
    private static final ClusterSettings QUORUM = ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), 0);

    private final List<AgentReport> reports = new ArrayList<>();
    private long nanos;
    private boolean keyIsFree = true;
    private boolean leaseExpired;
    private final StandInFleet fleet = new StandInFleet(Runnable::run, Runnable::run, () -> nanos, _ -> new Etcd());

    @BeforeEach
    void bootstrap() {
        for (var instance : List.of(PRIMARY, STANDBY)) {
            send(instance, new ToAgent.Hello(ToAgent.PROTOCOL_VERSION, "test"));
            send(instance, new ToAgent.Configure(config(instance)));
        }
        assign(PRIMARY, lead(1));
        assign(
                STANDBY,
                new Assignment.Follow(new Epoch(1), PRIMARY, ADDRESS, 5432, true, Optional.empty()).withQuorum(true));
        pass(1);
    }

    @Test
    void aPrimaryListsItsStandbyAndBothReportTwiceASecond() {
        reports.clear();
        pass(10);

        assertThat(last(PRIMARY).servesWrites()).isTrue();
        assertThat(last(PRIMARY).postgres().standbys())
                .extracting(StandbyLink::applicationName)
                .containsExactly("pg-test-2@1");
        assertThat(reports).hasSize(40);
    }

    @Test
    void aLostPrimaryIsSilentAndItsStandbyGetsNoAnswerFromIt() {
        fleet.lose(PRIMARY);
        reports.clear();
        pass(1);
        assertThat(last(STANDBY).probe()).isEmpty();

        pass(1);

        assertThat(reports).extracting(AgentReport::instance).containsOnly(STANDBY);
        assertThat(last(STANDBY).probe()).contains(new HostProbe(ADDRESS, HostProbe.Result.NO_ANSWER));
    }

    @Test
    void aStandbyIsPromotedOnlyWithTheLeaderKey() {
        keyIsFree = false;
        assign(STANDBY, new Assignment.Detach(new Epoch(2)));
        assertThat(last(STANDBY).pledged()).contains(new Epoch(2));
        assign(STANDBY, lead(2));
        pass(1);
        assertThat(fleet.promotions()).isZero();

        keyIsFree = true;
        pass(1);

        assertThat(fleet.promotions()).isOne();
        assertThat(last(STANDBY).postgres().timeline()).contains(new Timeline(2));
    }

    @Test
    void anExpiredLeaseIsCounted() {
        leaseExpired = true;
        pass(2);

        assertThat(fleet.expiredLeases()).isOne();
    }

    private void pass(int seconds) {
        for (var poll = 0; poll < seconds * 4; poll++) {
            nanos += Duration.ofMillis(250).toNanos();
            IntStream.rangeClosed(0, 2).forEach(fleet::poll);
        }
    }

    private void assign(InstanceId instance, Assignment assignment) {
        send(instance, new ToAgent.Assign(assignment));
    }

    private void send(InstanceId instance, ToAgent message) {
        fleet.connect(instance, line -> {
                    if (ProtocolJson.read(line, FromAgent.class) instanceof FromAgent.Reported(var report)) {
                        reports.add(report);
                    }
                })
                .accept(ProtocolJson.write(message));
    }

    private AgentReport last(InstanceId instance) {
        return reports.stream()
                .filter(report -> report.instance().equals(instance))
                .toList()
                .getLast();
    }

    private static Assignment lead(long epoch) {
        return new Assignment.Lead(new Epoch(epoch), true, Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static AgentConfig config(InstanceId instance) {
        return new AgentConfig(
                instance,
                ADDRESS,
                "/base",
                Optional.empty(),
                List.of(),
                Timings.of(QUORUM).lease(),
                QUORUM,
                List.of(new Member(PRIMARY, ADDRESS), new Member(STANDBY, new NodeAddress("127.2.0.1"))),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
    }

    private final class Etcd implements LeaderLease {

        @Override
        public Acquisition acquire(Epoch epoch, Claim claim, Duration ttl, Duration patience) {
            return keyIsFree
                    ? new Acquisition.Taken(new LeaseHandle(1, epoch), Optional.empty())
                    : new Acquisition.HeldBy("pg-test-1");
        }

        @Override
        public Renewal renew(LeaseHandle lease, Duration patience) {
            return leaseExpired ? new Renewal.Lost("expired") : new Renewal.Renewed(Duration.ofSeconds(10));
        }

        @Override
        public Recording recordStandbys(LeaseHandle lease, StandbyRecord next, long seenRevision, Duration patience) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Renewal resume(LeaseHandle lease, Duration patience) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Renewal affirm(LeaseHandle lease, Duration patience) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Release release(LeaseHandle lease, Duration patience) {
            return new Release.Released();
        }

        @Override
        public boolean publish(Publication publication, Duration patience) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<SortedMap<String, String>> readPublished(List<String> names, Duration patience) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}

        @Override
        public Optional<EtcdCaller> caller() {
            return Optional.empty();
        }

        @Override
        public boolean recordLag(LeaseHandle lease, boolean ahead, Duration patience) {
            return false;
        }

        @Override
        public Optional<EtcdSpace> space(Duration patience) {
            return Optional.empty();
        }

        @Override
        public void compact(long revision, Duration patience) {}

        @Override
        public void configure(ClusterSettings settings) {}
    }
}
