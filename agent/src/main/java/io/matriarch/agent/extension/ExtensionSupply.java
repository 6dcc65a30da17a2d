package io.matriarch.agent.extension;

import io.matriarch.agent.postmaster.Programs;
import java.util.Collection;

/** Provides the host with the packages that declared extensions need. */
public interface ExtensionSupply {

    /** Leaves the installation to an operator. */
    ExtensionSupply NONE = (_, _) -> false;

    /**
     * Requests these extensions, and returns at once.
     *
     * @param programs of the server that needs them
     * @return whether some may still be installed
     */
    boolean requestInstall(Collection<String> extensions, Programs programs);
}
