package io.matriarch.core.observation;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The three servers of a {@link Scene}, with the versions and pending parameters that their agents report. */
public final class Servers {

    public static final String END = "0/3000000";

    public final Scene scene;
    private final Map<Integer, String> running = new TreeMap<>(Map.of(1, "17.9", 2, "17.9", 3, "17.9"));
    private final Map<Integer, String> installed = new TreeMap<>(running);
    private final Set<Integer> pending = new TreeSet<>();

    public Servers(Scene scene) {
        this.scene = scene;
        report();
    }

    /** @param version empty for an agent of an earlier release */
    public Servers install(String version, int... seqs) {
        IntStream.of(seqs).forEach(seq -> installed.put(seq, version));
        return report();
    }

    public Servers pending(int seq) {
        pending.add(seq);
        return report();
    }

    /** Time passes, and all stay healthy. */
    public Servers after(Duration time) {
        scene.after(time);
        return report();
    }

    /** The restart in progress ends; returns whose it was. */
    public int finishRestart() {
        var restarting = scene.state().instances().values().stream()
                .filter(one -> one.task().isPresent())
                .toList();
        assertThat(restarting).hasSize(1);
        var seq = restarting.getFirst().id().seq();
        running.put(seq, installed.getOrDefault(seq, ""));
        pending.remove(seq);
        report();
        scene.workEnded(seq, restarting.getFirst().task().orElseThrow().operation(), Optional.empty())
                .react();
        return seq;
    }

    Servers report() {
        for (var seq = 1; seq <= 3; seq++) {
            report(seq);
        }
        return this;
    }

    private void report(int seq) {
        var last = (scene.state().isLedBy(instance(seq)) ? scene.primaryAt(seq, END) : scene.standbyAt(seq, END))
                .observed()
                .node(instance(seq))
                .report()
                .orElseThrow();
        var server = last.postgres();
        var parameters = new ParameterReport(
                Optional.of(scene.state().settings().parameterDigest()),
                new TreeMap<>(pending.contains(seq) ? Map.of("shared_buffers", "128MB") : Map.of()),
                List.of(),
                new TreeMap<>());
        scene.report(
                seq,
                new PostgresReport(
                                server.state(),
                                server.role(),
                                server.system(),
                                server.timeline(),
                                server.position(),
                                server.replayed(),
                                server.upstream(),
                                server.standbys(),
                                ServerVersion.parse(running.getOrDefault(seq, ""))
                                        .map(ServerVersion::number),
                                Optional.empty())
                        .with(ServerVersion.parse(installed.getOrDefault(seq, ""))
                                .map(parameters::with)
                                .orElse(parameters)),
                last.heldEpoch());
    }

    public <T extends ClusterEvent> List<T> recorded(Class<T> type) {
        return scene.recorded().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** The sentence with which {@code command} is refused. */
    public String refusal(ClusterCommand command) {
        return scene.decide(command) instanceof Decision.Refused(var refusal) ? refusal.sentence() : "accepted";
    }
}
