package io.matriarch.agent.postgres.internal.extension;

import java.nio.file.Path;
import java.util.Optional;

/** The packages of this host. Calls block, the last two for minutes. */
public interface PackageManager {

    /** The package that a file came with, with its version as {@link #install} takes it; empty when it came with none. */
    Optional<String> owner(Path file);

    boolean isInstalled(String name);

    /** Whether it is known and could be installed. */
    boolean isOffered(String name);

    /** Looks for what is offered by now. */
    void refresh();

    /**
     * Installs a package and what that needs, removes nothing.
     *
     * @param kept a package that stays as it is, with its version
     * @return what went wrong, if anything did
     */
    Optional<String> install(String name, String kept);
}
