package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With no orchestrator, agents keep to a pause, to tags and to {@code pg_rpo}. Async mode; needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class AgentsRefuseSystemIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int POSTGRES = 5432;

    private final RealTime time = RealTime.real();

    @Test
    void aLostPrimaryIsNotReplacedAgainstAPauseATagOrPgRpo() throws Exception {
        try (var lab = Lab.build(new LabNetwork("mxar", "10.97.36"), ClusterSettings.defaults(), 3, time, _ -> {})) {
            var first = lab.hosts().getFirst();
            var standbys = lab.hosts().subList(1, 3);

            lab.api().pause();
            lab.orchestrator().kill();
            assertNotReplaced(lab, first, "paused");
            lab.api().resume();
            awaitStored(lab, "\"paused\":false");

            lab.orchestrator().kill();
            standbys.forEach(standby -> standby.refusePostgres(POSTGRES, true));
            assertThat(first.ask("select pg_logical_emit_message(true, 'test', repeat('x', 4 << 20))"))
                    .isPresent();
            var ahead = lab.settings().namespace() + lab.cluster() + "/ahead";
            await("the lag on record", () -> !lab.etcd().holder(ahead).isEmpty());
            assertNotReplaced(lab, first, "lag-on-record");
            standbys.forEach(standby -> standby.refusePostgres(POSTGRES, false));
            await(
                    "the standbys to catch up",
                    () -> lab.isHealthy() && lab.etcd().holder(ahead).isEmpty());

            var inventory =
                    Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid(), "inventory.yml");
            var tagged = "pg_role: replica, patroni_tags: { nofailover: true }";
            lab.api().apply(inventory.toString(), Files.readString(inventory).replace("pg_role: replica", tagged));
            awaitStored(lab, "\"nofailover\":true");
            lab.orchestrator().kill();
            assertNotReplaced(lab, first, "no-candidate");
        }
    }

    /** Powers the primary off for {@code pg_rto} and on again, then starts the orchestrator, which has to import the agents' reason. */
    private void assertNotReplaced(Lab lab, LabHost primary, String code) throws InterruptedException {
        primary.cut(true);
        primary.crash();
        var others = lab.hosts().stream().filter(host -> !host.equals(primary)).toList();
        assertThat(time.await(lab.settings().rto(), () -> others.stream().anyMatch(AgentsRefuseSystemIT::isPrimary)))
                .as("a promotion despite %s", code)
                .isFalse();
        lab.orchestrator().start();
        await("the import", () -> lab.api().isReady() && decidedByAgents(lab).contains(code));
        primary.cut(false);
        primary.boot();
        await(
                "the old primary",
                () -> isPrimary(primary)
                        && lab.holder().equals(primary.instance().value()));
        assertThat(lab.api().verify().holds()).isTrue();
    }

    /** Until the state that agents decide on has that text, and no suspicion. */
    private void awaitStored(Lab lab, String text) throws InterruptedException {
        await(text + " in etcd", () -> {
            var state = lab.etcd().holder(lab.settings().namespace() + lab.cluster() + "/decider/base");
            return lab.isHealthy() && state.contains(text) && !state.contains("\"suspicion\":{");
        });
    }

    /** The codes of the refusals and deferrals that follow an import. */
    private static List<String> decidedByAgents(Lab lab) {
        var codes = new ArrayList<String>();
        var imported = 0;
        for (var page = lab.api().events(1);
                !page.events().isEmpty();
                page = lab.api().events(page.next())) {
            for (var event : page.events()) {
                if (event.get("type").asText().equals("agent-decisions-imported")) {
                    imported = event.get("events").asInt();
                } else if (imported-- > 0 && event.has("code")) {
                    codes.add(event.get("code").asText());
                }
            }
        }
        return codes;
    }

    private static boolean isPrimary(LabHost host) {
        return host.ask("select pg_is_in_recovery()").equals(Optional.of("f"));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertThat(time.await(LIMIT, condition)).as(what).isTrue();
    }
}
