package io.matriarch.simulator.node;

import io.matriarch.orchestrator.node.NodeConnector.Link;
import io.matriarch.orchestrator.node.NodeConnector.LinkEvent;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.time.ScheduledEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One link to an agent, as in {@code SshLink} and {@code Attachment}. It connects, greets the agent or starts one,
 * replaces one that does not answer, configures it, and then relays messages.
 */
final class VirtualLink implements Link, SshConnect.Caller {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration BETWEEN_PROCESS_CHECKS = Duration.ofSeconds(1);
    private static final long START_POLL_NANOS = Duration.ofMillis(100).toNanos();

    /** One attempt to get an answer from an agent. */
    private final class Greeting implements VirtualControlSocket.Peer {
        private final long listenUntilNanos;
        private final Duration answering;
        private final Consumer<String> unanswered;
        private Optional<VirtualControlSocket> socket = Optional.empty();
        private Optional<VirtualControlSocket.Channel> channel = Optional.empty();
        private Optional<ScheduledEvent> timeout = Optional.empty();
        private long checkedNanos = way.time().nowNanos();
        private boolean welcomed;
        private boolean ended;

        /**
         * @param listening how long to wait for the socket to listen
         * @param answering how long to wait for the answer
         */
        Greeting(Duration listening, Duration answering, Consumer<String> unanswered) {
            listenUntilNanos = way.time().nowNanos() + listening.toNanos();
            this.answering = answering;
            this.unanswered = unanswered;
        }

        void connectToSocket() {
            there().atNode(() -> {
                var listener = there().node()
                        .process()
                        .filter(VirtualAgent::isListening)
                        .map(VirtualAgent::socket);
                if (listener.isEmpty()) {
                    var hasProcess = there().node().process().isPresent();
                    there().atOrchestrator(() -> notOpened(hasProcess));
                    return;
                }
                var opened = listener.get().connect(this);
                socket = listener;
                channel = Optional.of(opened);
                there().atOrchestrator(this::opened);
            });
        }

        private void notOpened(boolean hasProcess) {
            if (ended || over) {
                return;
            }
            if (listenUntilNanos - way.time().nowNanos() < POLL.toNanos()) {
                abort("its socket is not listening");
                return;
            }
            if (way.time().nowNanos() - checkedNanos >= BETWEEN_PROCESS_CHECKS.toNanos()) {
                checkedNanos = way.time().nowNanos();
                if (!hasProcess) {
                    lose(Reach.AGENT_UNREACHABLE, "the agent exited before it answered");
                    return;
                }
            }
            way.time().after(POLL, () -> {
                if (!over) {
                    connectToSocket();
                }
            });
        }

        private void opened() {
            if (over) {
                return;
            }
            say(connector.hello());
            timeout = Optional.of(way.time().after(answering, () -> abort("it is not responding")));
        }

        private void abort(String why) {
            if (ended || welcomed || over) {
                return;
            }
            ended = true;
            there().atNode(this::hangUp);
            unanswered.accept(why);
        }

        void say(ToAgent message) {
            there().atNode(() -> socket.ifPresent(a -> channel.ifPresent(c -> a.receive(c, message))));
        }

        /** Runs at the node when the orchestrator's end of the channel has closed. */
        void hangUp() {
            socket.ifPresent(a -> channel.ifPresent(a::hungUp));
        }

        @Override
        public void said(FromAgent message) {
            there().atOrchestrator(() -> {
                if (ended || over) {
                    return;
                }
                if (welcomed) {
                    received(message);
                } else if (message instanceof FromAgent.Welcome welcome) {
                    welcomed = true;
                    timeout.ifPresent(ScheduledEvent::cancel);
                    accept(welcome);
                }
            });
        }

        @Override
        public void hungUp() {
            there().atOrchestrator(() -> {
                if (ended || over) {
                    return;
                }
                if (welcomed) {
                    lose(Reach.AGENT_UNREACHABLE, "the agent closed the channel");
                } else {
                    timeout.ifPresent(ScheduledEvent::cancel);
                    abort("the agent closed the channel");
                }
            });
        }
    }

    private final VirtualConnector connector;
    private final OrchestratorPath way;
    private final NodeProfile profile;
    private final long stoppedAgentUntilNanos;
    private final Consumer<LinkEvent> listener;
    private Optional<VirtualSshSession> session = Optional.empty();
    private Optional<Greeting> greeting = Optional.empty();
    private NodeProfile current;
    private boolean attached;
    private boolean over;

    VirtualLink(
            VirtualConnector connector,
            OrchestratorPath way,
            NodeProfile profile,
            long stoppedAgentUntilNanos,
            Consumer<LinkEvent> listener) {
        this.stoppedAgentUntilNanos = stoppedAgentUntilNanos;
        this.connector = connector;
        this.way = way;
        this.profile = profile;
        current = profile;
        this.listener = listener;
    }

    boolean isOver() {
        return over;
    }

    // For the orchestrator

    @Override
    public void send(ToAgent message) {
        if (attached && !over && connector.guard.allows(current, message)) {
            if (message instanceof ToAgent.Assign(Assignment.Rest _)) {
                configuration(true);
            }
            way.history().note(new TraceEvent.Told(way.orchestrator().name(), profile.instance(), message));
            greeting.orElseThrow().say(message);
        }
    }

    @Override
    public void configure(NodeProfile changed) {
        current = changed;
        if (attached && !over) {
            send(new ToAgent.Configure(configuration(false)));
        }
    }

    private AgentConfig configuration(boolean removed) {
        return connector.guard.configuration(current, VirtualConfigs.of(current), removed);
    }

    @Override
    public void close() {
        if (!over) {
            over = true;
            closeSession();
        }
    }

    private void lose(Reach reach, String why) {
        if (!over) {
            over = true;
            closeSession();
            listener.accept(new LinkEvent.Lost(reach, why));
        }
    }

    private void closeSession() {
        session.ifPresent(open -> connector.close(open, () -> greeting.ifPresent(Greeting::hangUp)));
    }

    private VirtualSshSession there() {
        return session.orElseThrow();
    }

    // Connecting to the agent

    void connect() {
        connector.dial(profile.address(), SshConnect.TIMEOUT, this);
    }

    @Override
    public void unreachable(String why) {
        lose(Reach.HOST_UNREACHABLE, why);
    }

    @Override
    public void broken(String why) {
        lose(Reach.HOST_UNREACHABLE, why);
    }

    @Override
    public void connected(VirtualSshSession open) {
        session = Optional.of(open);
        if (over) {
            closeSession();
            return;
        }
        var node = open.node();
        node.makeHome();
        connector.guard.inspect(profile, node.postgres().hasData());
        var running = node.process();
        if (running.isEmpty()) {
            start();
            return;
        }
        var processId = running.get().processId();
        if (running.get().isFrozen()) {
            var left = Duration.ofNanos(
                    Math.max(POLL.toNanos(), stoppedAgentUntilNanos - way.time().nowNanos()));
            greet(left, left, _ -> replace(processId, "it was stopped by a signal"));
            return;
        }
        var starting = START_TIMEOUT.minus(node.agentAge());
        var timeout = starting.compareTo(HELLO_TIMEOUT) > 0 ? starting : HELLO_TIMEOUT;
        greet(timeout, timeout, why -> replace(processId, why));
    }

    private void greet(Duration listening, Duration answering, Consumer<String> unanswered) {
        var attempt = new Greeting(listening, answering, unanswered);
        greeting = Optional.of(attempt);
        attempt.connectToSocket();
    }

    private void replace(long processId, String why) {
        progress("replacing the agent, process %d: %s".formatted(processId, why));
        there().script(() -> {
            there().node().endAgent("replaced by " + way.orchestrator() + ": " + why);
            there().atOrchestrator(this::start);
        });
    }

    private void start() {
        if (over) {
            return;
        }
        progress("starting the agent");
        var config = connector.guard.configuration(profile, VirtualConfigs.of(profile), false);
        there().script(() -> {
            if (there().node().isWithoutAgents()) {
                endedAtOnce();
            } else {
                await(there().node().startAgent(config), START_TIMEOUT.toNanos() / START_POLL_NANOS);
            }
        });
    }

    private void endedAtOnce() {
        there().atOrchestrator(() -> lose(Reach.AGENT_UNREACHABLE, "the agent exited immediately"));
    }

    /** The last part of the script that starts an agent, which waits for the socket. */
    private void await(VirtualAgent started, long looks) {
        if (started.hasEnded()) {
            endedAtOnce();
        } else if (started.isListening() || looks == 0) {
            there().atOrchestrator(this::greetStarted);
        } else {
            there().node().clock().after(START_POLL_NANOS, () -> await(started, looks - 1));
        }
    }

    private void greetStarted() {
        if (!over) {
            greet(
                    START_TIMEOUT,
                    START_TIMEOUT,
                    why -> lose(Reach.AGENT_UNREACHABLE, "the agent was started, but " + why));
        }
    }

    private void accept(FromAgent.Welcome welcome) {
        attached = true;
        configure(profile);
        listener.accept(new LinkEvent.Attached(welcome));
    }

    private void received(FromAgent message) {
        if (message instanceof FromAgent.Reported(var report)) {
            way.history().note(new TraceEvent.Heard(way.orchestrator().name(), report));
        }
        listener.accept(new LinkEvent.Received(connector.guard.annotated(message)));
    }

    private void progress(String step) {
        if (!over) {
            listener.accept(new LinkEvent.Progress(step));
        }
    }
}
