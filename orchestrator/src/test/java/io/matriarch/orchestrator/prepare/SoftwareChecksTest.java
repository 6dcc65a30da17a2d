package io.matriarch.orchestrator.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.handover.ServerSoftware;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SoftwareChecksTest {

    private static final ClusterName PG = new ClusterName("pg");
    private static final List<HostSpec> HOSTS = Hosts.declared().subList(0, 2);

    @Test
    void libcCountsOnlyWhileAServerCannotBeAsked() {
        assertThat(warnings(Map.of(), "2.36")).isEmpty();
        assertThat(warnings(Map.of(), "2.41")).contains("pg-1 has glibc 2.36, pg-2 has glibc 2.41");
        assertThat(warnings(Map.of(), "2.41", server(1), server(2))).isEmpty();
    }

    @Test
    void comparesAStandbyWithThePrimary() {
        var primary = server(2, "primary", "collation|libc de_DE|2.41|2.41|b");
        var standby = server(1, "collation|libc de_DE|2.36|2.41|a", "ERROR:  57014", "SELECT -- missing|locale slow");
        assertThat(warnings(Map.of(), "2.41", standby, primary))
                .contains("pg-1 sorts differently in the collation libc de_DE", "SQLSTATE 57014")
                .doesNotContain("pg-2", "lacks");
    }

    @Test
    void takesAManagedClusterFromItsState() {
        var operation = new OperationId("op-1");
        var at = Instant.EPOCH;
        var one = PG.instance(1);
        var state = ClusterState.unknown(PG)
                .evolve(new ClusterRegistered(PG, ClusterSettings.defaults(), at))
                .evolve(new InstanceAdded(new InstanceSpec(one, HOSTS.getFirst().address(), DeclaredRole.PRIMARY), at))
                .evolve(new BootstrapStarted(operation, new Epoch(1), one, at))
                .evolve(new BootstrapCompleted(
                        operation, new Epoch(1), one, new SystemIdentifier("1"), new Timeline(1), at, Optional.empty()))
                .evolve(new HostSoftwareChanged(one, Software.of(List.of("missing|extension hstore")), at));
        assertThat(warnings(Map.of(PG, state), "2.36")).isEqualTo("WARNING software: pg-1 lacks the extension hstore");
    }

    private static ServerSoftware server(int seq, String... lines) {
        return ServerSoftware.of(PG.instance(seq), List.of(lines));
    }

    private static String warnings(
            Map<ClusterName, ClusterState> managed, String secondLibc, ServerSoftware... servers) {
        var surveyed = List.of(
                Hosts.bare(HOSTS.getFirst(), "host|libc|glibc 2.36"),
                Hosts.bare(HOSTS.getLast(), "host|libc|glibc " + secondLibc));
        return String.join(
                "\n",
                Hosts.problems(new SoftwareChecks(Hosts.LAYOUT, managed).findings(HOSTS, surveyed, List.of(servers))));
    }
}
