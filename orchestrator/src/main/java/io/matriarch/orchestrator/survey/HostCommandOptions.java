package io.matriarch.orchestrator.survey;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What {@code doctor} and {@code prepare} take from their command line.
 *
 * @param config by default the package's file if it exists, else the default settings
 * @param adminUser a login with passwordless sudo; it overrides the inventory's {@code ansible_user}
 * @param adminKey that login's private key
 */
public record HostCommandOptions(
        Optional<Path> config, Optional<String> adminUser, Optional<Path> adminKey, Map<String, String> environment) {

    /** The environment may hold secrets. */
    @Override
    public String toString() {
        return "Options[config=%s, adminUser=%s, adminKey=%s]".formatted(config, adminUser, adminKey);
    }
}
