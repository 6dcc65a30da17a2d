package io.matriarch.simulator.run;

import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.report.Outcome;
import io.matriarch.simulator.report.Tally;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs every general profile for its share of a time budget. Only a run that reaches its end writes {@code summary.txt}. */
record FreshSeeds(TrialEnvironment laboratory, RunOptions setup, Console console) {

    /** These families find about three quarters of the bugs, and their weight gives them about two thirds of the time. */
    private static final List<String> PRODUCTIVE = List.of("operator", "operations", "hand-over");

    private static final int PRODUCTIVE_WEIGHT = 12;

    int run(Duration time, long first) throws IOException {
        var profiles = Profile.generalNames();
        var share =
                time.dividedBy(profiles.stream().mapToInt(FreshSeeds::weight).sum());
        var summary = new ArrayList<String>();
        var worst = Outcome.PASSED.exitCode();
        for (var profile : profiles) {
            console.say("== %s, %d of %d".formatted(profile, summary.size() + 1, profiles.size()));
            var tally = new Tally();
            var exitCode = new SeedRun(
                            laboratory, setup.with(Profile.named(profile)).inside(profile), console)
                    .runFor(share.multipliedBy(weight(profile)), first, tally);
            worst = Gate.worse(worst, exitCode);
            if (Thread.interrupted()) {
                return worst;
            }
            summary.add("%-32s %7d trials, %d violated, exit code %d"
                    .formatted(profile, tally.trials(), tally.violated(), exitCode));
            console.say("");
        }
        console.say("== all profiles, from seed " + first);
        summary.forEach(console::say);
        if (setup.out().isPresent()) {
            Files.write(setup.out().get().resolve("summary.txt"), summary);
        }
        return worst;
    }

    private static int weight(String profile) {
        return PRODUCTIVE.stream().anyMatch(profile::endsWith) ? PRODUCTIVE_WEIGHT : 1;
    }
}
