package io.matriarch.orchestrator.explain;

import java.util.List;
import java.util.Optional;

/** The answer to a command, or to its dry run. */
public interface Planned {

    /** Present in the answer to every dry run. */
    Optional<List<PlanBody>> plans();
}
