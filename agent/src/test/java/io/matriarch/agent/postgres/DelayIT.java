package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DelayIT {

    private static final String ROWS = "SELECT count(*) FROM t";

    /** A copy of a standby, too: what the leader does not have to give. */
    @Test
    void aDelayedStandbyStreamsAtOnceAndAppliesLateAlsoAfterARestart() {
        try (var herd = LocalServers.of(3)) {
            herd.bootstrap(1);
            herd.join(2, 1);
            var leader = herd.member(1);
            var late = herd.member(3);
            LocalServers.assertDone(late.server().reconfigure(declared(late.settings(), DeclaredRole.DELAYED)));
            leader.execute("CREATE TABLE t (a int)");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(late.server().cloneFrom(herd.member(2).asUpstream(), leader.asUpstream(), _ -> {}));
            leader.execute("INSERT INTO t VALUES (1)");
            LocalServers.assertDone(late.server().startStandby(leader.asUpstream()));
            herd.awaitStreaming(3, 1);

            LocalServers.assertDone(late.server().converge());
            leader.execute("INSERT INTO t VALUES (2)");
            awaitReceived(leader, late);
            assertThat(late.query(ROWS)).isEqualTo("1");
            assertThat(late.query("SHOW hot_standby_feedback")).isEqualTo("off");

            LocalServers.assertDone(late.server().stop(Duration.ofSeconds(10)));
            LocalServers.assertDone(late.server().startStandby(leader.asUpstream()));
            LocalServers.awaitState(late, ServerState.RUNNING);
            assertThat(late.query(ROWS)).isEqualTo("1");

            LocalServers.assertDone(late.server().reconfigure(declared(late.settings(), DeclaredRole.REPLICA)));
            herd.awaitStreaming(3, 1);
            assertThat(late.query(ROWS)).isEqualTo("2");
        }
    }

    private static void awaitReceived(LocalServers.Animal leader, LocalServers.Animal standby) {
        var end = leader.report().position().orElseThrow();
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(standby.report().position().orElseThrow()).isGreaterThanOrEqualTo(end));
    }

    private static ServerSettings declared(ServerSettings server, DeclaredRole role) {
        var tags = new InstanceTags(
                false, InstanceTags.DEFAULT_WEIGHT, Optional.empty(), Optional.of(Duration.ofMinutes(30)));
        return new ServerSettings(
                server.instance(),
                server.address(),
                server.cluster(),
                server.members().stream()
                        .map(member -> member.instance().equals(server.instance())
                                ? new Member(member.instance(), member.address())
                                        .with()
                                        .declared(Optional.of(role))
                                        .tags(Optional.of(tags))
                                        .build()
                                : member)
                        .toList(),
                server.postgresPassword(),
                server.replicationPassword(),
                server.rolePasswords());
    }
}
