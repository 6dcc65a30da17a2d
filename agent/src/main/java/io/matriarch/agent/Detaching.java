package io.matriarch.agent;

/** Makes the server receive WAL from no upstream, or stops it if it may accept writes. Its WAL is kept. */
final class Detaching {

    private Detaching() {}

    static void pursue(Turn turn) {
        if (!turn.server.isUp()) {
            AgentDecider.describe(turn);
        } else if (turn.server.mayWrite()) {
            turn.serve(turn.stop());
        } else if (!turn.server.detached() && turn.mayTry()) {
            turn.serve(new ServerWork.Detach());
        }
    }
}
