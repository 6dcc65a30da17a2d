package io.matriarch.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceMembersTest {

    private static final ServiceSpec REPLICA =
            service("/read-only", "[]", "[? pg_role == `primary` || pg_role == `offline` ]");
    private static final ServiceSpec OFFLINE = service(
            "/replica",
            "[? pg_role == `offline` || pg_offline_query ]",
            "[? pg_role == `replica` && !pg_offline_query ]");

    private final List<Member> members = List.of(
            member(1, DeclaredRole.PRIMARY, false),
            member(2, DeclaredRole.REPLICA, true),
            member(3, DeclaredRole.REPLICA, false),
            member(4, DeclaredRole.OFFLINE, false));

    private static ServiceSpec service(String check, String selector, String backup) {
        return new ServiceSpec(
                "any",
                Optional.empty(),
                5434,
                5432,
                check,
                selector,
                Optional.of(backup),
                100,
                "roundrobin",
                Optional.empty());
    }

    private static Member member(int seq, DeclaredRole role, boolean offlineQuery) {
        return new Member(id(seq), new NodeAddress("10.0.0." + seq))
                .with()
                .declared(Optional.of(role))
                .tags(Optional.of(new InstanceTags(offlineQuery, 100)))
                .build();
    }

    private static InstanceId id(int seq) {
        return InstanceId.parse("pg-test-" + seq);
    }

    private List<String> participants(ServiceSpec service, int leader) {
        return ServiceMembers.of(service, members, Optional.of(id(leader))).stream()
                .map(participant -> participant.member().instance().seq() + (participant.backup() ? "b" : ""))
                .toList();
    }

    private List<Integer> routed(ServiceSpec service, int leader, Integer... well) {
        return routed(service, leader, List.of(), List.of(well));
    }

    private List<Integer> routed(ServiceSpec service, int leader, List<Integer> synchronous, List<Integer> well) {
        return Routing.of(
                        service,
                        members,
                        Optional.of(id(leader)),
                        instance -> well.contains(instance.seq()),
                        instance -> synchronous.contains(instance.seq()))
                .stream()
                .map(InstanceId::seq)
                .toList();
    }

    @Test
    void takesWhoeverLeadsNowForThePrimaryWhateverWasDeclared() {
        assertThat(participants(REPLICA, 1)).containsExactly("1b", "2", "3", "4b");
        assertThat(participants(REPLICA, 3)).containsExactly("1", "2", "3b", "4b");
    }

    @Test
    void leavesTheLeaderOutOfTheOfflineService() {
        assertThat(participants(OFFLINE, 1)).containsExactly("2", "3b", "4");
        assertThat(participants(OFFLINE, 3)).containsExactly("1b", "2", "4");
    }

    @Test
    void leadsReadersToTheLeaderWhenNoReplicaIsLeft() {
        assertThat(routed(REPLICA, 1, 1, 2, 3, 4)).containsExactly(2, 3);
        assertThat(routed(REPLICA, 1, 1)).containsExactly(1);
    }

    @Test
    void leadsToADelayedMemberOnlyWhoSelectsIt() {
        var late = List.of(member(1, DeclaredRole.PRIMARY, false), member(2, DeclaredRole.DELAYED, false));
        assertThat(ServiceMembers.of(
                        service("/read-only", "[]", "[? pg_role == `primary` ]"), late, Optional.of(id(1))))
                .extracting(participant -> participant.member().instance().seq())
                .containsExactly(1);
        assertThat(ServiceMembers.of(
                        service("/replica", "[? pg_role == `delayed` ]", "[? pg_seq > `9` ]"),
                        late,
                        Optional.of(id(1))))
                .extracting(participant -> participant.member().instance().seq())
                .containsExactly(2);
    }

    @Test
    void leadsOfflineQueriesNeverToTheLeader() {
        assertThat(routed(OFFLINE, 1, 1, 3)).containsExactly(3);
        assertThat(routed(OFFLINE, 1, 1)).isEmpty();
        assertThat(routed(OFFLINE, 2, 1, 2)).containsExactly(1);
    }

    @Test
    void leadsWhereSynchronousStandbysAreAskedForOnlyToThose() {
        var standby = service("/sync", "[]", "[? pg_role == `primary` ]");
        var all = List.of(1, 2, 3, 4);
        assertThat(routed(standby, 1, List.of(2, 4), all)).containsExactly(2, 4);
        assertThat(routed(standby, 1, List.of(), all)).isEmpty();
        assertThat(routed(service("/async", "[]", "[]"), 1, List.of(2, 4), List.of(3)))
                .containsExactly(3);
        assertThat(routed(service("/read-only-sync", "[]", "[? pg_role == `primary` ]"), 1, List.of(), all))
                .containsExactly(1);
    }

    @Test
    void readsExpressionsAsTheInventoriesOfUsersHaveThem() {
        var all = service("/", "[? pg_seq > `2` && pg_cluster == 'pg-test']", "[? pg_role == `delayed`]");
        assertThat(participants(all, 1)).containsExactly("3", "4");
        assertThatThrownBy(() -> Selector.parse("[? pg_role ==")).isInstanceOf(IllegalArgumentException.class);
    }
}
