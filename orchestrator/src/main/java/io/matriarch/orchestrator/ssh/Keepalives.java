package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import net.schmizz.concurrent.Promise;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.DisconnectReason;
import net.schmizz.sshj.connection.ConnectionException;
import net.schmizz.sshj.transport.TransportException;

/**
 * Ends a connection whose server does not answer. Unlike sshj's keepalive it needs no platform thread, and like OpenSSH's it sends nothing while
 * messages arrive.
 *
 * @param received counts the messages of the agent
 */
record Keepalives(SSHClient client, Duration interval, AtomicLong received, Pause pause) implements Runnable {

    /** More than a stall of sshd that is tolerated; a lost host is noticed sooner by a probe. */
    private static final int MOST_UNANSWERED = 6;

    @Override
    public void run() {
        var transport = client.getTransport();
        try {
            Promise<?, ?> request = null;
            var silentIntervals = 0;
            while (transport.isRunning()) {
                var before = received.get();
                pause.pause(interval);
                var quiet = received.get() == before;
                var answered = request != null && request.isFulfilled();
                request = answered ? null : request;
                silentIntervals = quiet && !answered ? silentIntervals + 1 : 0;
                if (silentIntervals >= MOST_UNANSWERED) {
                    transport.die(new ConnectionException(
                            DisconnectReason.CONNECTION_LOST,
                            "no response to keepalives for %d s".formatted(interval.toSeconds() * MOST_UNANSWERED)));
                } else if (quiet && transport.isRunning()) {
                    var sent = client.getConnection().sendGlobalRequest("keepalive@openssh.com", true, new byte[0]);
                    request = request == null ? sent : request;
                }
            }
        } catch (TransportException broken) {
            transport.die(broken);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
