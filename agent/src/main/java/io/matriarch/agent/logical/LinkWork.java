package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport.Result;
import java.io.IOException;

/** The steps of one link. A step and {@link #watch} run on two threads. */
interface LinkWork {

    /** What a link can ask of its worker, from any thread. */
    interface Context {

        /** The latest one. */
        LinkOrder order();

        /** Whether that order was repeated within the last seconds. */
        boolean isCurrent(LinkOrder order);

        ServerSettings settings();

        LinkStatus status();

        /** Reports the result of {@code order} while its step goes on. */
        void answer(LinkOrder order, Result result);
    }

    /** Thrown by a step whose outcome is unknown, or which must not fail. It is run again. */
    final class Unfinished extends IOException {

        private static final long serialVersionUID = 1;

        Unfinished(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** @throws IOException the step's failure */
    Result run(LinkOrder order) throws IOException;

    /** Brings the status up to date, and mends what a restart or a failover has changed. */
    void watch(LinkOrder order) throws IOException;

    /** Takes the place of {@link #watch} while this member may not work on the link. */
    default void rest() {}

    /** After the last step and the last watch. */
    void end() throws IOException;
}
