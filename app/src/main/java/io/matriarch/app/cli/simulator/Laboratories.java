package io.matriarch.app.cli.simulator;

import io.matriarch.app.cli.Main;
import io.matriarch.core.time.Ticker;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.determinism.JvmProcess;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.mutant.MutantScenarios;
import io.matriarch.simulator.mutant.Mutants;
import io.matriarch.simulator.run.ExemptionBudget;
import io.matriarch.simulator.run.MutantRows;
import io.matriarch.simulator.run.TrialEnvironment;
import io.matriarch.simulator.trial.TrialSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.Reporter;

/** Assembles the simulator for the command line. */
final class Laboratories {

    private static final String LOG_LEVEL = "matriarch.log.level";

    private static final String LOGS_NOTHING = "org.slf4j.helpers.NOP_FallbackServiceProvider";

    private Laboratories() {}

    static TrialEnvironment real() {
        quieten();
        return new TrialEnvironment(
                new RealTrials(),
                Ticker.system(),
                Ticker.processor(),
                Laboratories::plans,
                (jobs, progress) ->
                        Mutants.known(RealTrials.class)
                                .run(jobs, result -> progress.accept(MutantRows.of(result)))
                                .stream()
                                .map(MutantRows::of)
                                .toList(),
                new JvmProcess(Main.class, List.of("simulate", "--dictate")),
                Optional.of(ExemptionBudget.committed()));
    }

    private static List<StoredPlan> plans() {
        var drills = MutantScenarios.all(TrialSettings.defaults(Calibration.shipped()));
        return Stream.concat(Corpus.all().stream(), drills.stream()).toList();
    }

    /** The regression plan or mutant scenario of that name. */
    static Optional<StoredPlan> plan(String name) {
        return plans().stream()
                .filter(plan -> plan.name().filter(name::equals).isPresent())
                .findFirst();
    }

    /**
     * Must run before the first logger is created. Unless a log level is set, logging is off, and so is the MDC that
     * Akka sets for each message.
     */
    private static void quieten() {
        if (System.getProperty(LOG_LEVEL) == null) {
            System.setProperty(LOG_LEVEL, "OFF");
            System.setProperty(LoggerFactory.PROVIDER_PROPERTY_KEY, LOGS_NOTHING);
            // SLF4J would otherwise name its provider on stderr.
            System.setProperty(Reporter.SLF4J_INTERNAL_VERBOSITY_KEY, "WARN");
        }
        // Initializes SLF4J before other threads start; it warns if they have to wait for it.
        LoggerFactory.getILoggerFactory();
    }

    /** A calibration that a file of settings names. */
    static Calibration calibration(Path file) {
        try {
            return Calibration.read(file);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read %s: %s".formatted(file, unreadable), unreadable);
        }
    }
}
