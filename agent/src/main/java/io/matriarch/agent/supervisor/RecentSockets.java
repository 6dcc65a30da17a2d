package io.matriarch.agent.supervisor;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** One reading of the listening sockets for all sidecars of a round. To find their end, the kernel may walk its whole table of connections. */
final class RecentSockets {

    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final Ticker ticker;
    private List<ListeningSocket> sockets = List.of();
    private Deadline expiry;

    RecentSockets(Ticker ticker) {
        this.ticker = ticker;
        expiry = Deadline.in(Duration.ZERO, ticker);
    }

    synchronized List<ListeningSocket> all() throws IOException {
        if (expiry.hasPassed()) {
            sockets = ListeningSocket.all();
            expiry = Deadline.in(MAX_AGE, ticker);
        }
        return sockets;
    }
}
