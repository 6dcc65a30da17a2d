package io.matriarch.orchestrator.ssh;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.observation.Contact;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.inspection.Inspected;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Sends inspections over SSH connections of their own: one for each member and lane, with one question at a time. A connection is kept for a
 * while, because a login takes longer than most answers.
 */
final class SshInspector implements Inspector {

    private static final Duration TIMEOUT = Duration.ofSeconds(12);
    private static final Duration KEPT = Duration.ofSeconds(30);

    private record Key(InstanceId member, Inspection.Lane lane) {}

    private final SshConnector connector;
    private final AgentInstallation installation;
    private final ExecutorService threads;
    private final Ticker ticker;
    /** They are few and small, so none is ever removed. */
    private final Map<Key, Line> lines = new ConcurrentHashMap<>();

    SshInspector(SshConnector connector, AgentInstallation installation, ExecutorService threads, Ticker ticker) {
        this.connector = connector;
        this.installation = installation;
        this.threads = threads;
        this.ticker = ticker;
    }

    @Override
    public <A> CompletionStage<Inspected<A>> ask(ClusterView cluster, InstanceId member, Inspection<A> inspection) {
        var instance = cluster.state().instance(member);
        var lost = instance.isEmpty() ? Optional.of("it is no member") : whyLost(cluster, member);
        if (lost.isPresent()) {
            return CompletableFuture.completedStage(new Inspected.Problem<>(lost.get()));
        }
        var profile =
                SshHostPrograms.profile(cluster.state(), instance.orElseThrow().spec());
        var line = lines.computeIfAbsent(new Key(member, inspection.lane()), _ -> new Line());
        var asking = threads.submit(() -> line.ask(profile, inspection));
        return CompletableFuture.supplyAsync(() -> await(asking), threads);
    }

    /** The interrupt ends the wait for a turn, or closes the connection. */
    private static <A> Inspected<A> await(Future<Inspected<A>> asking) {
        try {
            return asking.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            return new Inspected.Problem<>("no answer within %d s".formatted(TIMEOUT.toSeconds()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return new Inspected.Problem<>("the orchestrator is stopping");
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug.getCause());
        } finally {
            asking.cancel(true);
        }
    }

    /** Its supervisor keeps trying, so waiting for a login here would tell nothing new. */
    private static Optional<String> whyLost(ClusterView cluster, InstanceId member) {
        return cluster.live()
                .map(live -> cluster.context(live.at()).observed().node(member).contact())
                .flatMap(contact -> contact instanceof Contact.Detached(var _, var hostAnswers, var _) && !hostAnswers
                        ? Optional.of("its host is unreachable")
                        : Optional.empty());
    }

    /** One connection, and the queue for it. */
    private final class Line {
        private final Lock turn = new ReentrantLock(true);
        private @Nullable InspectionChannel channel;
        private Deadline keptUntil = Deadline.in(KEPT, ticker);

        <A> Inspected<A> ask(NodeProfile profile, Inspection<A> inspection) throws InterruptedException {
            turn.lockInterruptibly();
            try {
                return connected(profile, inspection.lane() == Inspection.Lane.OWN_PROCESS)
                        .ask(inspection, TIMEOUT);
            } catch (SshFailure failure) {
                disconnect();
                return new Inspected.Problem<>(failure.why());
            } finally {
                keptUntil = Deadline.in(KEPT, ticker);
                turn.unlock();
            }
        }

        private InspectionChannel connected(NodeProfile profile, boolean ownProcess) throws SshFailure {
            if (channel == null || !channel.leadsTo(profile.address())) {
                disconnect();
                var opened = InspectionChannel.open(
                        connector.connectSeparately(profile),
                        profile.address(),
                        AgentHost.home(installation, profile.instance()),
                        ownProcess);
                channel = opened;
                connector.start(() -> closeWhenIdle(opened));
            }
            return channel;
        }

        private void closeWhenIdle(InspectionChannel opened) {
            try (opened) {
                for (var left = KEPT; left.isPositive(); left = timeLeft(opened)) {
                    Pause.real().pause(left);
                }
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }

        /** With none left, the connection is no longer handed out. */
        private Duration timeLeft(InspectionChannel opened) throws InterruptedException {
            turn.lockInterruptibly();
            try {
                if (opened.equals(channel) && keptUntil.hasPassed()) {
                    channel = null;
                }
                return opened.equals(channel) ? keptUntil.leftOrAtLeast(Duration.ofSeconds(1)) : Duration.ZERO;
            } finally {
                turn.unlock();
            }
        }

        private void disconnect() {
            if (channel != null) {
                channel.close();
                channel = null;
            }
        }
    }
}
