package io.matriarch.simulator.settings;

import io.matriarch.orchestrator.config.ConfigError;
import java.util.List;

/** The result of reading a settings file. */
public sealed interface SettingsReading {

    record Loaded(CustomSettings settings) implements SettingsReading {}

    /** All errors in the file. */
    record Invalid(List<ConfigError> errors) implements SettingsReading {
        public Invalid {
            errors = List.copyOf(errors);
        }
    }
}
