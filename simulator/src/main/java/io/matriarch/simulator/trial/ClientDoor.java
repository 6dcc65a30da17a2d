package io.matriarch.simulator.trial;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.world.Place;
import io.matriarch.simulator.world.client.Server;
import io.matriarch.simulator.world.node.Node;
import io.matriarch.simulator.world.postgres.ForeseenWrite;
import io.matriarch.simulator.world.postgres.WriteAnswer;

/** Connects simulated clients to a node's PostgreSQL. */
record ClientDoor(Node node) implements Server {

    @Override
    public InstanceId instance() {
        return node.instance();
    }

    @Override
    public Place place() {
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
    public long foresee(long arrivesNanos, int bytes, Prospect prospect) {
        return node.postgres()
                .foresee(arrivesNanos, bytes, new Known(prospect), answer -> translate(answer, prospect.answers()));
    }

    @Override
    public void conclude(Prospect prospect) {
        node.postgres().conclude(new Known(prospect));
    }

    /** A record, so that two wrappers of the same prospect are equal. */
    private record Known(Prospect prospect) implements ForeseenWrite {

        @Override
        public void committed(long atNanos, Timeline timeline, Lsn end) {
            prospect.committed(atNanos, timeline, end);
        }

        @Override
        public void spoiled(boolean arrived) {
            prospect.spoiled(arrived);
        }
    }
}
