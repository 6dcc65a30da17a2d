package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.rules.FakeLease;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdPublisherTest {

    private static final AgentConfig CONFIG = AgentWorld.config();
    private static final String EARLIER =
            "[1,16,\"no recovery target specified\",\"2026-01-01T00:00:00Z\",\"pg-test-9\"]";

    private static AgentReport report(ServerRole role, int timeline) {
        var server = new PostgresReport(
                ServerState.RUNNING,
                Optional.of(role),
                Optional.empty(),
                Optional.of(new Timeline(timeline)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        return new AgentReport(
                1,
                CONFIG.instance(),
                new Epoch(3),
                server,
                Optional.of(new Epoch(3)),
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    @Test
    void aNextLeaderKeepsWhatIsWrittenOfThoseBeforeIt(@TempDir Path wal) throws Exception {
        var lines = "1\t0/10\tno recovery target specified\n";
        Files.writeString(wal.resolve("00000002.history"), lines);
        Files.writeString(wal.resolve("00000003.history"), lines + "2\t0/20\tno recovery target specified\n");
        var lease = new FakeLease();
        lease.publications.add(new Publication(
                InstanceId.parse("pg-test-9"),
                "",
                Duration.ZERO,
                Optional.empty(),
                new TreeMap<>(Map.of("history", "[" + EARLIER + "]"))));
        var publisher = new EtcdPublisher(
                lease,
                wal,
                Runnable::run,
                InstantSource.system(),
                _ -> {},
                (_, _) -> RestReply.of(RestReply.Status.UNAVAILABLE, ""));
        var leader = Optional.of(new LeaseHandle(1, new Epoch(3)));

        publisher.publish(report(ServerRole.STANDBY, 2), leader, CONFIG);
        assertThat(lease.publications.getLast().clusterKeys()).doesNotContainKey("history");
        publisher.publish(report(ServerRole.PRIMARY, 3), leader, CONFIG);
        assertThat(lease.publications.getLast().clusterKeys().get("history"))
                .startsWith("[" + EARLIER + ",[2,32,")
                .endsWith(",\"" + CONFIG.instance() + "\"]]");
    }
}
