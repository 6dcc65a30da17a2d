package io.matriarch.simulator.run;

import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.report.BuildInfo;
import io.matriarch.simulator.report.RunFacts;
import io.matriarch.simulator.trial.Seeds;
import io.matriarch.simulator.trial.TrialSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The options that all modes share.
 *
 * @param set the defaults, or the settings from the file
 * @param declaresRpo whether that file has {@code pg_rpo}; plans without it are in async mode either way
 * @param config the file the settings are from
 * @param out where reports go; nowhere when empty
 */
public record RunOptions(
        TrialSettings set,
        boolean declaresRpo,
        Profile profile,
        Optional<Path> config,
        int jobs,
        Optional<Path> out,
        BuildInfo build) {

    public RunOptions {
        profile = declaresRpo ? profile : profile.withoutRpo();
    }

    /** The settings with the profile's overrides. */
    public TrialSettings settings() {
        return set.of(profile);
    }

    /** This with another profile. */
    RunOptions with(Profile other) {
        return new RunOptions(set, declaresRpo, other, config, jobs, out, build);
    }

    /** This with reports in a directory of that name inside. */
    RunOptions inside(String directory) {
        return new RunOptions(set, declaresRpo, profile, config, jobs, out.map(path -> path.resolve(directory)), build);
    }

    /** The {@code --profile} and {@code --config} options. */
    String commonOptions() {
        return " --profile " + profile.name()
                + config.map(file -> " --config " + quoted(file)).orElse("");
    }

    /** The arguments that make another process run the same trials. */
    List<String> arguments(String option, String value) {
        var arguments = new ArrayList<>(List.of(option, value, "--profile", profile.name(), "--jobs", "" + jobs));
        config.ifPresent(file -> arguments.addAll(List.of("--config", file.toString())));
        return arguments;
    }

    private static String quoted(Path file) {
        var text = file.toString();
        return text.matches("[A-Za-z0-9_./=+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    RunFacts facts(String mode, Seeds seeds, boolean interrupted, long wallNanos) {
        return new RunFacts(
                build,
                "matriarch simulate " + mode + commonOptions(),
                // A percent sign in a file name must not be taken for the seed's placeholder.
                "matriarch simulate --replay %d" + commonOptions().replace("%", "%%"),
                profile.name(),
                seeds.toString(),
                seeds.count(),
                interrupted,
                jobs,
                Runtime.getRuntime().availableProcessors(),
                wallNanos,
                config.isPresent(),
                false);
    }

    /**
     * Of trials on a real cluster.
     *
     * @param replay the mode that does one of them again; {@code %1$d} stands for its seed
     */
    RunFacts liveFacts(String mode, String replay, Seeds seeds, long requested, boolean interrupted, long wallNanos) {
        return new RunFacts(
                build,
                "matriarch simulate " + mode + commonOptions(),
                "matriarch simulate " + replay + commonOptions().replace("%", "%%"),
                profile.name(),
                seeds.toString(),
                requested,
                interrupted,
                1,
                1,
                wallNanos,
                config.isPresent(),
                true);
    }
}
