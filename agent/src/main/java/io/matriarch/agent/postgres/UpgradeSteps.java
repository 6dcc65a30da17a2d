package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.io.IOException;

/** The steps of a major upgrade on one server. */
public interface UpgradeSteps {

    /** The archive of new files on the instance that ran pg_upgrade. */
    @FunctionalInterface
    interface Source {
        /** The next bytes; none if it cannot be read there. */
        byte[] from(long offset) throws IOException;
    }

    /** Blocks until the step has ended; an interrupt makes it fail. */
    StepResult run(UpgradeMessage.Order order, ServerSettings settings, Source archive);

    /** Whether this standby is stopping in order to be linked or verified. That needs a clean shutdown, which therefore gets more time. */
    void setAwaitsLinking(boolean awaits);

    /** What {@link Source#from} returns to another instance. */
    byte[] chunk(OperationId upgrade, long offset);
}
