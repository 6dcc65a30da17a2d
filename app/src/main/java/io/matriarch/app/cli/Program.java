package io.matriarch.app.cli;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A process that runs until it is stopped. */
@FunctionalInterface
interface Program {

    /** Returns the exit code. */
    int run(@Nullable Path config) throws Exception;
}
