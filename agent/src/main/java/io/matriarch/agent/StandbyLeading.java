package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.spec.UpstreamSpec;

/**
 * The way to lead a standby cluster: hold the leader key, by which everybody knows whom to follow, and be a standby of the server outside.
 * There is no way from here to a server that accepts writes; that takes another assignment, of a later epoch.
 */
final class StandbyLeading {

    /** What a server outside is called, which has no name here. No instance can have it. */
    private static final String NAME = "upstream";

    private StandbyLeading() {}

    static Upstream server(UpstreamSpec outside) {
        return new Upstream(NAME, outside.address(), outside.port());
    }

    /** Whether it is to lead a standby cluster. */
    static boolean isTo(Turn turn) {
        return turn.pledge
                .assignment()
                .filter(goal -> goal instanceof Lead lead && lead.upstream().isPresent())
                .isPresent();
    }

    static void pursue(Turn turn, Lead goal, Upstream upstream) {
        if (turn.server.isUp() && turn.server.mayWrite()) {
            turn.serve(turn.stop());
            return;
        }
        if (goal.mayInitialize() && hasDataOfItsOwn(turn)) {
            turn.blockedBy("the data directory is that of a primary; a standby cluster needs an empty one");
            return;
        }
        var held = LeaseKeeping.isHeldFor(turn, goal);
        var refusal = turn.obstacle();
        Following.pursue(turn, goal.system(), true, upstream);
        if (!held && turn.obstacle().isEmpty()) {
            refusal.ifPresent(turn::blockedBy);
        }
    }

    /** Whoever follows a server gives up what that one does not have: not what a cluster had before it was declared otherwise. */
    private static boolean hasDataOfItsOwn(Turn turn) {
        return turn.server
                .data()
                .filter(data -> !data.standby())
                .map(DataDirectory.Present::system)
                .isPresent();
    }
}
