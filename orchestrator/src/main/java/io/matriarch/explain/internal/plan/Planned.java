package io.matriarch.explain.internal.plan;

import java.util.List;
import java.util.Optional;

/** The answer to a command, or to its dry run. */
public interface Planned {

    /** Absent in the answer of a server up to 0.4.0. */
    Optional<List<PlanBody>> plans();
}
