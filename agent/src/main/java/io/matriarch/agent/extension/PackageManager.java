package io.matriarch.agent.extension;

import java.nio.file.Path;
import java.util.Optional;

/** The packages of this host. Calls block, the last two for minutes. */
public interface PackageManager {

    /** The package that installed a file, with its version as {@link #install} takes it; empty if there is none. */
    Optional<String> owner(Path file);

    boolean isInstalled(String name);

    /** Whether it is known and could be installed. */
    boolean isOffered(String name);

    /** Updates the package lists. */
    void refresh();

    /**
     * Installs a package with its dependencies, and removes nothing.
     *
     * @param kept a package that must keep its version, as {@code name=version}
     * @return the error, if any
     */
    Optional<String> install(String name, String kept);
}
