package io.matriarch.agent.postgres;

import java.util.Collection;

/** Provides the host with the packages that declared extensions need. */
interface ExtensionSupply {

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
