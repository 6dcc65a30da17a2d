package io.matriarch.simulator.rounds;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.trial.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the rounds of a range of seeds. They share a lab until one fails, or needs what an earlier one has used up. */
public final class OperationRounds {

    public static final String PROFILE = "operations";

    /** One round of each operation. */
    public static final Seeds ALL_OPERATIONS = new Seeds(1, Scenario.values().length);

    private final LabNetwork net;
    private final ClusterSettings settings;
    private final RealTime time;
    private final Consumer<String> progress;
    private final Consumer<String> results;
    private final RoundsReport report = new RoundsReport();
    private @Nullable Testbed current;

    /** @param results gets the lines of each round as it ends */
    public OperationRounds(
            LabNetwork net, Duration rto, RealTime time, Consumer<String> progress, Consumer<String> results) {
        this.net = net;
        this.settings = ClusterSettings.defaults().withRtoAndRpo(rto, 0);
        this.time = time;
        this.progress = progress;
        this.results = results;
    }

    /** @param postgresql directories with {@code MAJOR/bin}, besides the distribution's */
    public RoundsReport run(Seeds seeds, int runs, List<Path> postgresql) {
        try {
            var software = Software.find(postgresql);
            report.leftOut.addAll(software.leftOut());
            for (var seed = seeds.first(); seed <= seeds.last(); seed++) {
                var plan = RoundPlan.of(seed);
                for (var run = 0; run < runs && software.canRun(plan.scenario()); run++) {
                    play(testbedFor(plan, software), plan);
                }
            }
        } catch (InterruptedException stopped) {
            report.error = Optional.of("interrupted");
        } catch (InstallationFailure | IOException failed) {
            report.error = Optional.of(String.valueOf(failed.getMessage()));
            if (!Thread.interrupted() && current != null) {
                report.logs.add(current.lab.keepLogs().toString());
            }
        } finally {
            closeTestbed();
        }
        return report;
    }

    private Testbed testbedFor(RoundPlan plan, Software software) throws InterruptedException, IOException {
        if (current != null && current.suits(plan.scenario())) {
            return current;
        }
        closeTestbed();
        progress.accept("a new lab from seed %d on, with PostgreSQL %d".formatted(plan.seed(), software.oldMajor()));
        var bed = Testbed.build(net, settings, software, plan.scenario(), time, progress);
        current = bed;
        bed.createTables();
        return bed;
    }

    private void play(Testbed bed, RoundPlan plan) throws InterruptedException {
        var result = new Round(bed, plan).run();
        report.rounds.add(result);
        result.lines().forEach(results);
        if (!result.violations().isEmpty()) {
            var logs = bed.lab.keepLogs();
            report.logs.add(logs.toString());
            progress.accept("the events of seed %d, from %s on, are in %s/operator.log"
                    .formatted(plan.seed(), result.startedAt(), logs));
            bed.control.run("matriarch events %s --since %s".formatted(bed.lab.cluster(), result.startedAt()));
            closeTestbed();
        }
    }

    private void closeTestbed() {
        var bed = current;
        current = null;
        if (bed != null) {
            bed.close();
        }
    }
}
