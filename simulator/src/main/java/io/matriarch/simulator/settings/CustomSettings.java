package io.matriarch.simulator.settings;

import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.trial.TrialSettings;
import java.util.Optional;

/**
 * The settings from {@code --config}.
 *
 * @param declaresRpo whether the file has {@code pg_rpo}
 * @param profile of faults, where the file names one
 */
public record CustomSettings(TrialSettings trial, boolean declaresRpo, Optional<Profile> profile) {}
