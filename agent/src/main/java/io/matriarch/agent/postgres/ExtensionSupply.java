package io.matriarch.agent.postgres;

import java.util.Collection;

/** Sees to it that the host has what declared extensions need. */
interface ExtensionSupply {

    /** Leaves that to people. */
    ExtensionSupply NONE = (_, _) -> false;

    /**
     * From now on the host shall have these; returns at once.
     *
     * @param programs of the server that needs them
     * @return whether some may still come
     */
    boolean mayCome(Collection<String> extensions, Programs programs);
}
