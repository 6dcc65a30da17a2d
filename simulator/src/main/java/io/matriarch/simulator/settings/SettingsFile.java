package io.matriarch.simulator.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.matriarch.orchestrator.config.ConfigError;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.settings.SettingsReading.Invalid;
import io.matriarch.simulator.settings.SettingsReading.Loaded;
import io.matriarch.simulator.trial.TrialSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * A file of one's own settings, HOCON; {@code docs/simulate.conf} has every key. What it lacks is taken from the defaults; what it has and
 * should not is refused by name.
 */
public final class SettingsFile {

    private SettingsFile() {}

    /**
     * Reads a file over the defaults.
     *
     * @param calibrations reads a file of {@code scripts/calibrate}; an IllegalArgumentException says what is wrong with it
     */
    public static SettingsReading load(Path file, TrialSettings defaults, Function<Path, Calibration> calibrations) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            return new Invalid(List.of(new ConfigError(file.toString(), "", 0, "", "file not found or not readable")));
        }
        try {
            var options = ConfigParseOptions.defaults().setAllowMissing(false);
            return read(file, ConfigFactory.parseFile(file.toFile(), options).resolve(), defaults, calibrations);
        } catch (ConfigException e) {
            return unreadable(file.toString(), e);
        }
    }

    private static SettingsReading read(
            Path file, Config given, TrialSettings defaults, Function<Path, Calibration> calibrations) {
        var errors = new ArrayList<ConfigError>();
        var reader = new SettingsReader(file, given, errors);
        reader.refuseUnknown();
        var settings = reader.read(defaults, calibrations);
        return errors.isEmpty() && settings.isPresent() ? new Loaded(settings.get()) : new Invalid(inOrder(errors));
    }

    private static List<ConfigError> inOrder(List<ConfigError> errors) {
        return errors.stream()
                .sorted(Comparator.comparingInt(ConfigError::line).thenComparing(ConfigError::key))
                .toList();
    }

    private static Invalid unreadable(String file, ConfigException e) {
        var line = e.origin() == null ? 0 : Math.max(0, e.origin().lineNumber());
        var message = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        return new Invalid(List.of(new ConfigError(file, "", line, "", "cannot parse the file: " + message)));
    }
}
