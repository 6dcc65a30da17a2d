package io.matriarch.agent.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IdentityTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-2");
    private static final NodeAddress HERE = new NodeAddress("10.0.0.2");
    private static final NodeAddress ELSEWHERE = new NodeAddress("10.0.0.9");
    private static final Optional<Boolean> LOCAL = Optional.of(true);
    private static final Optional<Boolean> ABSENT = Optional.of(false);

    private final ClusterState joined = ClusterState.unknown(SELF.cluster()).evolve(addedAt(HERE));
    private final ClusterState removed = joined.evolve(new InstanceRemoved(SELF, false, Instant.EPOCH));

    @Test
    void onlyTheAbsenceOfAnAddressThatWasLocalIsEvidence() {
        assertThat(identity(0, true, ABSENT).lacksAddress()).isPresent();
        assertThat(identity(0, true, LOCAL).lacksAddress()).isEmpty();
        assertThat(identity(0, false, ABSENT).lacksAddress()).as("behind NAT").isEmpty();
        assertThat(identity(0, true, Optional.empty()).lacksAddress())
                .as("unknown")
                .isEmpty();
    }

    @Test
    void aRemovedHostIsRefusedAlsoWhenItsNameIsInUseAgain() {
        assertThat(identity(0, true, LOCAL).removalIn(removed)).isPresent();
        assertThat(identity(0, true, LOCAL).removalIn(removed.evolve(addedAt(ELSEWHERE))))
                .hasValueSatisfying(why -> assertThat(why).contains("10.0.0.9"));
        assertThat(identity(0, false, ABSENT).removalIn(removed.evolve(addedAt(HERE))))
                .as("its public address has moved")
                .isPresent();
    }

    @Test
    void noTrueMemberIsRefused() {
        assertThat(identity(0, true, LOCAL).removalIn(joined)).isEmpty();
        assertThat(identity(0, true, LOCAL).removalIn(removed.evolve(addedAt(HERE))))
                .as("added again")
                .isEmpty();
        for (var restored : List.of(ClusterState.unknown(SELF.cluster()), joined, removed)) {
            assertThat(identity(1, true, LOCAL).removalIn(restored))
                    .as("by an older state")
                    .isEmpty();
        }
        assertThat(identity(0, true, LOCAL)
                        .removalIn(joined.evolve(new InstanceRemoved(SELF, false, Optional.empty(), Instant.EPOCH))))
                .as("by a removal that counted no incarnation")
                .isEmpty();
    }

    private static InstanceAdded addedAt(NodeAddress address) {
        return new InstanceAdded(new InstanceSpec(SELF, address, DeclaredRole.REPLICA), Instant.EPOCH);
    }

    private static Identity identity(long incarnation, boolean hadAddress, Optional<Boolean> hasAddress) {
        var settings = ClusterSettings.defaults();
        var config = new AgentConfig(
                SELF,
                HERE,
                "/base",
                Optional.empty(),
                List.of(),
                Timings.of(settings).lease(),
                settings,
                List.of(new Member(SELF, HERE).withIncarnation(incarnation)),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
        return new Identity(config, hadAddress, hasAddress);
    }
}
