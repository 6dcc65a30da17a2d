package io.matriarch.simulator.trial;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.client.WriteTarget;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.FastPathClient;
import io.matriarch.simulator.postgres.WriteAnswer;

/** Connects simulated clients to a node's PostgreSQL. */
record ClientEndpoint(Node node) implements WriteTarget {

    @Override
    public InstanceId instance() {
        return node.instance();
    }

    @Override
    public NetworkHost place() {
        return node.place();
    }

    @Override
    public void write(long write, int bytes, long sentNanos, Answers answers) {
        node.postgres().write(write, bytes, sentNanos, answer -> translate(answer, answers));
    }

    private static void translate(WriteAnswer answer, Answers answers) {
        switch (answer) {
            case WriteAnswer.Committed(var timeline, var end) -> answers.committed(timeline, end);
            case WriteAnswer.Refused(var why) -> answers.refused(why);
            case WriteAnswer.Broken(var why) -> answers.broken(why);
        }
    }

    @Override
    public long tryFastPath(long arrivesNanos, int bytes, FastPathListener prospect) {
        return node.postgres()
                .tryFastPath(arrivesNanos, bytes, new Known(prospect), answer -> translate(answer, prospect.answers()));
    }

    @Override
    public void conclude(FastPathListener prospect) {
        node.postgres().conclude(new Known(prospect));
    }

    /** A record, so that two wrappers of the same prospect are equal. */
    private record Known(FastPathListener prospect) implements FastPathClient {

        @Override
        public void committed(long atNanos, Timeline timeline, Lsn end) {
            prospect.committed(atNanos, timeline, end);
        }

        @Override
        public void fellBack(boolean arrived) {
            prospect.fellBack(arrived);
        }
    }
}
