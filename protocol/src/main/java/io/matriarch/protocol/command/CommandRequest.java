package io.matriarch.protocol.command;

import java.util.List;
import java.util.Optional;

/** A command with the options of its caller. */
public record CommandRequest(ClusterCommand command, Options options) {

    /**
     * The options that are not part of any one command.
     *
     * @param onlyPlan the cluster answers with the plan, and records nothing
     * @param force accepts that commits wait because their last synchronous standby is stopped
     * @param noTerminate aborts the operation where it would end transactions that have outlasted the drain
     * @param agreed the ids of the harms that the caller was shown; if present, a plan with any other is refused
     */
    public record Options(boolean onlyPlan, boolean force, boolean noTerminate, Optional<List<String>> agreed) {
        public static final Options NONE = new Options(false, false, false, Optional.empty());
    }

    public static CommandRequest of(ClusterCommand command) {
        return new CommandRequest(command, Options.NONE);
    }

    /** Whether the cluster is to answer with the events that it would record, and to record nothing. */
    public boolean dryRun() {
        return options.onlyPlan() || command.dryRun();
    }
}
