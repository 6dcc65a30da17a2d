package io.matriarch.orchestrator.etcdadmin;

import static io.matriarch.orchestrator.prepare.Hosts.problems;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates.Changes;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates.Member;
import io.matriarch.orchestrator.prepare.Hosts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.protocol.postgres.Secret;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EtcdCertificatesTest {

    private static final List<HostSpec> HOSTS = Hosts.declared();

    private final EtcdCertificates certificates =
            new EtcdCertificates(Instant.parse("2030-01-01T00:00:00Z"), SecureRandoms.system());

    @Test
    void keepsKeysOutOfArgumentsAndDescriptions() {
        var changes = plan(member(0), member(1), member(2));

        assertThat(changes.clients()).hasSize(3);
        assertThat(changes.hosts())
                .flatMap(HostSteps::steps)
                .hasSize(9)
                .allSatisfy(step ->
                        assertThat(step + step.description() + step.arguments()).doesNotContain("BEGIN"));
    }

    @Test
    void continuesWithTheCaThatAnInterruptedRunHasLeftOnOneMember() {
        var authority = newAuthority();

        var changes = plan(member(0), member(1, authority), member(2));

        assertThat(authorityOf(changes)).isEqualTo(authority);
        assertThat(changes.hosts().get(1).steps())
                .map(PrepareStep::description)
                .containsExactly("write /etc/matriarch-etcd/ca.crt", "write /etc/matriarch-etcd/member.pem");
    }

    @Test
    void leavesAnEtcdWithOtherSettingsAlone() {
        var own = Member.of(HOSTS.getFirst(), "etcd\tdata\tyes", false, Optional.empty());

        assertThat(plan(own)).isEqualTo(Changes.NONE);
    }

    @Test
    void neverReplacesTheCaOfAnExistingEtcd() {
        var withData = Member.of(HOSTS.getFirst(), "etcd\ttls\tyes\netcd\tdata\tyes", false, Optional.empty());

        assertThat(List.of(
                        plan(withData, member(1), member(2)),
                        plan(member(0), member(1)),
                        plan(member(0, newAuthority()), member(1, newAuthority()), member(2)),
                        plan(member(0, new Secret("damaged")), member(1), member(2))))
                .allSatisfy(changes -> {
                    assertThat(changes.hosts()).isEmpty();
                    assertThat(changes.clients()).isEmpty();
                    assertThat(problems(changes.findings()))
                            .singleElement()
                            .asString()
                            .startsWith("ERROR certificates")
                            .contains("/etc/matriarch-etcd/ca.pem");
                });
    }

    private Changes plan(Member... members) {
        return certificates.plan(List.of(members), HOSTS.size());
    }

    private Secret newAuthority() {
        return authorityOf(plan(member(0), member(1), member(2)));
    }

    private static Secret authorityOf(Changes changes) {
        return ((PrepareStep.WriteSecret) changes.hosts().getFirst().steps().getFirst()).text();
    }

    private static Member member(int index) {
        return Member.of(HOSTS.get(index), "", true, Optional.empty());
    }

    private static Member member(int index, Secret authority) {
        return new Member(
                HOSTS.get(index),
                true,
                false,
                Optional.of(authority),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }
}
