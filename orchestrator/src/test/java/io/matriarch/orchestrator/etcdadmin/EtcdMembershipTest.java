package io.matriarch.orchestrator.etcdadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.etcdadmin.EtcdMembership.Changes;
import io.matriarch.orchestrator.etcdadmin.EtcdMembership.Member;
import io.matriarch.orchestrator.prepare.Hosts;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The group is 10.0.0.1 to 10.0.0.3, and no etcd answers on the third. */
final class EtcdMembershipTest {

    private static final List<HostSpec> GROUP = Hosts.declared();

    private SurveyedHost third = Hosts.bare(GROUP.get(2));
    private Map<String, List<String>> clients = Map.of();

    @Test
    void removesADeadMemberBeforeItAddsAndAHealthyOneAfterwards() {
        assertThat(steps(plan(true, up(1), up(2), down(4)))).containsExactly("remove 4", "add 3");
        assertThat(steps(plan(true, up(1), up(2), up(4)))).containsExactly("add 3", "remove 4");
    }

    @Test
    void removesNoUndeclaredMemberUnasked() {
        assertThat(steps(plan(false, up(1), up(2), up(4)))).containsExactly("add 3");
        assertRefused(plan(false, up(1), up(2), down(4)), "down or learners: 10.0.0.4");
    }

    @Test
    void replacesAMemberOnlyIfItsDataIsGone() {
        assertThat(steps(plan(false, up(1), up(2), down(3)))).containsExactly("remove 3", "add 3");
        third = Hosts.bare(GROUP.get(2), "etcd|data|yes");
        assertThat(steps(plan(false, up(1), up(2), down(3)))).isEmpty();
        assertRefused(plan(false, up(1), up(2)), "it is left alone");
    }

    @Test
    void continuesWithALearner() {
        var learner = new Member("3", "", "https://10.0.0.3:2380", Optional.empty(), true, false);
        assertThat(steps(plan(false, up(1), up(2), learner))).containsExactly("add 3");
    }

    @Test
    void keepsTheQuorum() {
        third = Hosts.bare(GROUP.get(2), "etcd|data|yes");
        assertRefused(plan(true, up(1), down(2), down(3), up(4), up(5)), "2 of 4 members would be healthy");
    }

    @Test
    void keepsTheLastMemberThatAClusterKnows() {
        clients = Map.of("/pg/other/", List.of("http://10.0.0.4:2379"));
        assertRefused(plan(true, up(1), up(2), up(4)), "the cluster at /pg/other/ knows");
    }

    private Changes plan(boolean mayRemove, Member... members) {
        return new EtcdMembership(List.of(members), GROUP, List.of(third), clients).plan(mayRemove);
    }

    private static void assertRefused(Changes changes, String why) {
        assertThat(Hosts.problems(changes.findings()))
                .anyMatch(problem -> problem.startsWith("ERROR") && problem.contains(why));
    }

    private static List<String> steps(Changes changes) {
        assertThat(Finding.anyError(changes.findings())).isFalse();
        return changes.steps().stream()
                .map(step -> step.description().replaceFirst("the member 10.0.0.(.).*", "$1"))
                .toList();
    }

    private static Member up(int host) {
        return voter(host, true);
    }

    private static Member down(int host) {
        return voter(host, false);
    }

    private static Member voter(int host, boolean healthy) {
        var url = "https://10.0.0." + host;
        return new Member("" + host, "etcd-10.0.0." + host, url + ":2380", Optional.of(url + ":2379"), false, healthy);
    }
}
