package io.matriarch.orchestrator.config;

import com.typesafe.config.Config;
import java.util.List;

/** The result of loading a configuration: either all of it, or its errors. */
public sealed interface ConfigReading {

    /**
     * A valid configuration.
     *
     * @param others the file's settings outside {@code matriarch}, such as Akka's, without defaults
     */
    record Loaded(MatriarchConfig config, Config others) implements ConfigReading {}

    /** All errors of an invalid configuration. */
    record Invalid(List<ConfigError> errors) implements ConfigReading {
        public Invalid {
            errors = List.copyOf(errors);
        }
    }
}
