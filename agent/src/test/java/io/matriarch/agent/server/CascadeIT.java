package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A standby that is declared to stream from another, on real PostgreSQL. */
class CascadeIT {

    private static final String KEEPS =
            "SELECT restart_lsn IS NOT NULL FROM pg_replication_slots WHERE slot_name = 'pg_herd_3'";

    @Test
    void whoeverIsBetweenKeepsWalForItAndTheLeaderDoesNot() {
        try (var herd = LocalServers.streaming(3)) {
            for (var seq = 1; seq <= 3; seq++) {
                var server = herd.member(seq).server();
                LocalServers.assertDone(
                        server.reconfigure(cascade(herd.member(seq).settings())));
            }
            assertThat(herd.member(1).query(KEEPS)).isEqualTo("t");

            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(
                    herd.member(3).server().follow(herd.member(2).asUpstream()));
            herd.awaitStreaming(3, 2);
            LocalServers.assertDone(herd.member(1).server().converge());
            assertThat(herd.member(1).query(KEEPS)).isEqualTo("f");

            LocalServers.assertDone(herd.member(3).server().stop(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            assertThat(herd.member(2).query(KEEPS)).isEqualTo("t");

            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(1).server().converge());
            assertThat(herd.member(1).query(KEEPS)).isEqualTo("t");
        }
    }

    private static ServerSettings cascade(ServerSettings server) {
        var last = server.members().getLast().instance();
        return new ServerSettings(
                server.instance(),
                server.address(),
                server.cluster(),
                server.members().stream()
                        .map(member -> member.instance().equals(last) ? behindTheSecond(member) : member)
                        .toList(),
                server.postgresPassword(),
                server.replicationPassword(),
                server.rolePasswords());
    }

    private static Member behindTheSecond(Member member) {
        var second = new InstanceId(member.instance().cluster(), 2);
        var tags = new PatroniTags(false, false, false, false, Optional.of(second));
        return new Member(member.instance(), member.address())
                .with()
                .declared(Optional.of(DeclaredRole.REPLICA))
                .tags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags))))
                .build();
    }
}
