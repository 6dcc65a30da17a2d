package io.matriarch.core.journal;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ClusterReactions;
import io.matriarch.core.cluster.InstanceRows;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.LastLeader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The journal ends at epoch 1 with pg-test-1 as primary, or is empty. The cluster has gone on to epoch 4 and timeline 4. */
abstract class OutdatedJournal {

    static final SystemIdentifier SYSTEM = new SystemIdentifier("7268616322854375442");
    static final Epoch FOURTH = new Epoch(4);
    static final LeaderKey EMPTY_ETCD =
            new LeaderKey.Absent(Epoch.NONE, 1, Optional.empty(), 0, Optional.empty(), Optional.empty());
    static final Instant START = Instant.parse("2026-02-01T00:00:00Z");

    final List<ClusterEvent> recorded = new ArrayList<>();
    Instant now = START;
    ClusterState state = ClusterState.unknown(Scene.CLUSTER);
    Observations observed = Observations.none(now);
    Optional<NewerConfiguration> onHosts = Optional.empty();

    void oldJournal() {
        Scene.historyOfAHealthyCluster().forEach(event -> state = state.evolve(event));
    }

    void hostsHave(int... instances) {
        onHosts = Optional.of(new NewerConfiguration(
                instance(2), START.minusSeconds(60), members(instances), false, false, List.of("other settings")));
    }

    static List<Member> members(int... instances) {
        return IntStream.of(instances)
                .mapToObj(seq -> new Member(instance(seq), new NodeAddress("10.10.10.1" + seq)))
                .toList();
    }

    void secondLeads() {
        etcd(held(2, FOURTH));
        reportsOfEpochFour();
    }

    void reportsOfEpochFour() {
        report(1, FOURTH, ServerRole.STANDBY, 4);
        report(2, FOURTH, ServerRole.PRIMARY, 4);
        report(3, FOURTH, ServerRole.STANDBY, 4);
    }

    static LeaderKey held(int seq, Epoch epoch) {
        return new LeaderKey.Held(instance(seq).value(), epoch, 9, Optional.empty());
    }

    static LeaderKey released(int seq) {
        return new LeaderKey.Absent(
                FOURTH,
                9,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.of(instance(seq).value()));
    }

    void etcd(LeaderKey key) {
        observed = observed.keySeen(key, now);
        react();
    }

    void empty(int seq) {
        report(seq, FOURTH, PostgresReport.of(ServerState.ABSENT));
    }

    void report(int seq, Epoch accepted, ServerRole role, int timeline) {
        var position = Optional.of(Lsn.parse("0/5000000"));
        report(
                seq,
                accepted,
                new PostgresReport(
                        ServerState.RUNNING,
                        Optional.of(role),
                        Optional.of(SYSTEM),
                        Optional.of(new Timeline(timeline)),
                        position,
                        position,
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty()));
    }

    static Optional<LastLeader> remembers(int leader, int epoch) {
        var givenUp = epoch == 1
                ? DiscardableWal.nothing(SYSTEM)
                : DiscardableWal.nothing(SYSTEM).withTail(new Timeline(1), Lsn.parse("0/3000000"));
        return Optional.of(new LastLeader(
                instance(leader), new Epoch(epoch), true, Optional.of(new Timeline(epoch)), givenUp, Optional.empty()));
    }

    /** A stopped standby whose agent has accepted the epoch with the number of its timeline. */
    void stopped(int seq, int timeline, String end, Optional<LastLeader> last) {
        var server = new PostgresReport(
                ServerState.STOPPED,
                Optional.of(ServerRole.STANDBY),
                Optional.of(SYSTEM),
                Optional.of(new Timeline(timeline)),
                Optional.of(Lsn.parse(end)),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        var storage = new StorageReport(Optional.empty(), Optional.empty(), false, List.of(), Optional.empty(), last);
        var report = new AgentReport(
                        1,
                        instance(seq),
                        new Epoch(timeline),
                        server,
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.empty())
                .withStorage(storage.unlessEmpty());
        observed = observed.with(
                instance(seq), node -> (node.isAttached() ? node : node.attached(now)).reported(report, now));
        react();
    }

    String note(int seq) {
        return InstanceRows.of(state, observed).get(seq - 1).note().orElseThrow();
    }

    void accept(ClusterCommand command) {
        for (var event : ((Decision.Accepted) decide(command)).events()) {
            recorded.add(event);
            state = state.evolve(event);
        }
    }

    void report(int seq, Epoch accepted, PostgresReport server) {
        var held = Optional.of(accepted).filter(_ -> server.isWritable());
        var plain = new AgentReport(
                1,
                instance(seq),
                accepted,
                server,
                held,
                Duration.ofSeconds(held.isPresent() ? 8 : 0),
                Optional.empty(),
                List.of(),
                Optional.empty());
        var report = onHosts.map(plain::with).orElse(plain);
        observed = observed.with(
                instance(seq), node -> (node.isAttached() ? node : node.attached(now)).reported(report, now));
        react();
    }

    Decision decide(ClusterCommand command) {
        return ClusterDecider.decide(state, command, observed, now, () -> new OperationId("command"));
    }

    void apply(ClusterSpec spec) {
        ((Decision.Accepted) decide(new ClusterCommand.Apply(spec)))
                .events()
                .forEach(event -> state = state.evolve(event));
        observed = observed.applied(spec, now);
        react();
    }

    void after(Duration time) {
        now = now.plus(time);
        react();
    }

    void react() {
        for (var step = 0; step < 20; step++) {
            var events = ClusterReactions.react(state, observed, now, () -> new OperationId("reaction"))
                    .events();
            if (events.isEmpty()) {
                return;
            }
            recorded.addAll(events);
            events.forEach(event -> state = state.evolve(event));
        }
        throw new AssertionError("the reactions do not end: " + recorded);
    }

    ClusterAdopted adoption() {
        var adoptions =
                recorded.stream().filter(ClusterAdopted.class::isInstance).toList();
        assertThat(adoptions).as("among %s", recorded).hasSize(1);
        return (ClusterAdopted) adoptions.getFirst();
    }
}
