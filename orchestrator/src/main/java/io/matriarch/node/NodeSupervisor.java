package io.matriarch.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.matriarch.failover.Timings;
import io.matriarch.node.NodeConnector.FenceOutcome;
import io.matriarch.node.NodeConnector.Link;
import io.matriarch.node.NodeConnector.LinkEvent;
import io.matriarch.node.NodeConnector.Reach;
import io.matriarch.node.internal.LinkInbox;
import io.matriarch.node.internal.NewsListener;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.backup.Catalog;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.drain.Reconnection;
import io.matriarch.protocol.internal.job.RestoreQuery;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the way to one agent open: connects, reconnects, says again after each attachment what has not been done yet, and tells
 * the parent what it hears. It remembers wishes only; after a restart of the orchestrator the parent wishes anew.
 *
 * <p>The assignment is said again every {@link #SAID_AGAIN} as well: what was sent over a link that has been given up may come
 * out of a network that heals after what was said over the next one, and the agent cannot tell which is the newer. The agent also needs
 * that to count its assignment as current.
 *
 * <p>When an attached agent is silent for most of {@link Timings#silence()}, it is asked for a report and its host is probed. If the host
 * does not answer, the link is given up at once. If it does, the agent is only slow: the parent hears nothing of it for several seconds.
 * Then the link is opened again, which replaces an agent that is stopped or hung.
 */
public final class NodeSupervisor extends AbstractBehavior<NodeSupervisor.Command> {

    /** What a supervisor may be told. */
    public sealed interface Command {}

    /** Be this from now on; replaces what was assigned before, and is sent again after each attachment. */
    public record Assign(Assignment assignment) implements Command {}

    /** Send the last assignment no more. The agent keeps it. */
    public record Withdraw() implements Command {}

    /** Do this once; sent again after each attachment until a report has its outcome. */
    public record Perform(OperationId operation, Epoch epoch, ToAgent.Work work, Optional<Restoration> restoration)
            implements Command {}

    /** Settings, members, timings or passwords have changed. */
    public record Configure(NodeProfile profile) implements Command {}

    /** Look now; dropped while there is no link. */
    public record RequestReport() implements Command {}

    /** Ask the agent what of the inside of its server somebody has changed by hand. */
    public record FindDrift(List<CatalogObject> drops, ActorRef<DriftReport> replyTo) implements Command {

        public FindDrift {
            drops = List.copyOf(drops);
        }
    }

    /** Ask the agent what its backup repositories hold. */
    public record ReadCatalog(boolean archivesFirst, ActorRef<Catalog> replyTo, Optional<RestoreQuery> query)
            implements Command {}

    /** Ask the agent to have PgBouncer renew its server connections. */
    public record Reconnect(ActorRef<Reconnection> replyTo) implements Command {}

    /** Say this now and once; dropped while there is no link, unless it cancels a task. */
    public record Relay(ToAgent message) implements Command {}

    /**
     * Kill agent and PostgreSQL, answered by {@link NodeNews.FenceEnded}. What was assigned or to be performed is forgotten, so
     * that nothing brings the old server back: assign anew. The link is closed meanwhile and opened again afterwards.
     */
    public record Fence() implements Command {}

    /** End the supervision. PostgreSQL runs on in any case; the agent too, unless it is to retire and can be reached. */
    public record Stop(boolean retireAgent) implements Command {}

    private record LinkSaid(long life, LinkEvent event) implements Command {}

    /** @param silence the number of the silence in which the probe began */
    private record Probed(long silence, boolean hostAnswers) implements Command {}

    /** The deadline for the next report has passed. */
    private record Late(long silence) implements Command {}

    private record FenceSaid(FenceOutcome outcome) implements Command {}

    private enum Tick implements Command {
        /** Still nothing was heard: ask the agent again, and probe its host. */
        QUIET,
        /** The new link has not reached the silent agent either. */
        SILENT,
        /** The connection attempt has itself been a pause. */
        UNANSWERED,
        /** The back-off is over. */
        REOPEN,
        /** Time to say the assignment again. */
        AGAIN,
        /** The connector has not said a word for much too long. */
        STALLED
    }

    /** What there is of a link. */
    private sealed interface State {
        /** The connector is on its way; {@code opened} is what it was given. */
        record Connecting(long life, Link link, NodeProfile opened) implements State {}

        /** The agent answers. */
        record Attached(long life, Link link) implements State {}

        /** Waiting for the next try. */
        record BackingOff() implements State {}

        /** Nothing may start an agent while it is being killed. */
        record Fencing() implements State {}
    }

    /** One step of an attachment, such as an upload over a slow line, may take this long without a sign of progress. */
    private static final Duration CONNECTOR_PATIENCE = Duration.ofMinutes(2);

    /** Linux gives up on a neighbor that does not answer ARP after 3 s. */
    private static final Duration SLOW_ATTEMPT = Duration.ofSeconds(2);

    private static final Duration SAID_AGAIN = Duration.ofSeconds(15);

    /** Not the context's, which looks for the name of its class anew for each actor. */
    private static final Logger LOG = LoggerFactory.getLogger(NodeSupervisor.class);

    private static final String HEARTBEAT = "heartbeat";
    private static final String AGAIN = "again";
    private static final String SILENT = "silent";

    /** An agent that has just been started on a busy host may take this long from its welcome to its first report. */
    private static final Duration FIRST_REPORT = Duration.ofSeconds(30);

    private final TimerScheduler<Command> timers;
    private final NodeConnector connector;
    private final RandomGenerator random;
    private final NewsListener parent;
    private final SequencedMap<OperationId, Perform> works = new LinkedHashMap<>();

    /** Cancellations that came while there was no link. */
    private final List<ToAgent.Cancel> cancellations = new ArrayList<>();

    private final Questions<DriftReport> drifts =
            new Questions<>(DriftReport.unknown("the leader's agent is unreachable"));
    private final Questions<Reconnection> reconnections =
            new Questions<>(Reconnection.unknown("its agent is unreachable"));
    private final Questions<Catalog> catalogs = new Questions<>(Catalog.unknown("its agent is unreachable"));

    private NodeProfile profile;
    private Optional<Assignment> assignment = Optional.empty();
    private Optional<Reach> toldDetached = Optional.empty();
    private Backoff backoff = Backoff.NONE;
    private long lives;

    /** Counts the times that the agent fell silent. */
    private long silences;

    /** How long it has been silent, added up from timers: a pause of this process does not count. */
    private Duration silentFor = Duration.ZERO;

    private boolean reported;
    private boolean hasWaitedForHost;

    private LinkInbox inbox = new LinkInbox(_ -> false, _ -> {});

    /** Also read on the link's thread. */
    private volatile Duration lateReport;

    private State state = new State.BackingOff();

    private NodeSupervisor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            NodeProfile profile,
            NodeConnector connector,
            RandomGenerator random,
            NewsListener parent) {
        super(context);
        this.timers = timers;
        this.profile = profile;
        this.lateReport = Timings.of(profile.settings()).lateReport();
        this.connector = connector;
        this.random = random;
        this.parent = parent;
    }

    /**
     * A supervisor that begins to connect at once.
     *
     * @param random for the jitter of the back-off; its own for each supervisor, where runs are to be repeated
     * @param parent hears the news, in the supervisor's turn
     */
    public static Behavior<Command> reportingTo(
            NodeProfile profile, NodeConnector connector, RandomGenerator random, NewsListener parent) {
        Map<String, String> mdc = new TreeMap<>();
        mdc.put("cluster", profile.instance().cluster().value());
        mdc.put("node", profile.instance().value());
        return Behaviors.withMdc(
                Command.class,
                mdc,
                Behaviors.setup(context -> Behaviors.withTimers(timers -> {
                    var supervisor = new NodeSupervisor(context, timers, profile, connector, random, parent);
                    supervisor.open();
                    supervisor.sayAgain();
                    return supervisor;
                })));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(this::onCommand)
                .onSignal(PostStop.class, stopped -> {
                    closeLink();
                    return this;
                })
                .build();
    }

    private Behavior<Command> onCommand(Command command) {
        switch (command) {
            case Assign(var wanted) -> {
                assignment = Optional.of(wanted);
                sendWhenAttached(new ToAgent.Assign(wanted));
            }
            case Withdraw() -> assignment = Optional.empty();
            case Perform perform -> {
                works.put(perform.operation(), perform);
                sendWhenAttached(toAgent(perform));
            }
            case Configure(var changed) -> onConfigure(changed);
            case RequestReport() -> sendWhenAttached(new ToAgent.RequestReport());
            case FindDrift(var drops, var replyTo) -> {
                var wanted = Optional.of(drops).filter(some -> !some.isEmpty());
                ask(drifts, replyTo, number -> new ToAgent.FindDrift(number, wanted));
            }
            case ReadCatalog(var archivesFirst, var replyTo, var query) ->
                ask(catalogs, replyTo, number -> new ToAgent.ReadCatalog(number, archivesFirst, query));
            case Reconnect(var replyTo) -> ask(reconnections, replyTo, ToAgent.Reconnect::new);
            case Relay(ToAgent.Cancel cancel) -> onCancel(cancel);
            case Relay(var message) -> sendWhenAttached(message);
            case Fence() -> onFence();
            case Probed(var silence, var hostAnswers) -> {
                if (!hostAnswers && silence == silences && state instanceof State.Attached) {
                    onLost(
                            Reach.HOST_UNREACHABLE,
                            "no report from the agent, and TCP connections to its host time out");
                }
            }
            case FenceSaid(var outcome) -> onFenceSaid(outcome);
            case LinkSaid(var life, var event) -> {
                if (isOfThisLife(life)) {
                    onLinkEvent(event);
                    inbox.handled();
                }
            }
            case Late(var silence) -> {
                if (silence == silences && state instanceof State.Attached) {
                    silentFor = lateReport;
                    onQuiet();
                }
            }
            case Tick tick -> onTick(tick);
            case Stop(var retireAgent) -> {
                if (retireAgent) {
                    sendWhenAttached(new ToAgent.Retire(false));
                }
                LOG.info("stopping supervision of {}", instance());
                return Behaviors.stopped();
            }
        }
        return this;
    }

    private void onCancel(ToAgent.Cancel cancel) {
        works.remove(cancel.operation());
        if (state instanceof State.Attached attached) {
            attached.link().send(cancel);
        } else {
            cancellations.add(cancel);
        }
    }

    private void onConfigure(NodeProfile changed) {
        var moved = !changed.address().equals(profile.address());
        if (!changed.replacesUntil().equals(profile.replacesUntil())) {
            // They came from an outdated journal.
            assignment = Optional.empty();
            works.clear();
        }
        profile = changed;
        lateReport = timings().lateReport();
        switch (state) {
            case State.Attached attached when !moved -> attached.link().configure(profile);
            case State.Attached _ -> reopen();
            case State.Connecting _ when moved -> reopen();
            // What a link was opened with is compared once it is attached.
            case State.Connecting _, State.BackingOff _, State.Fencing _ -> {}
        }
    }

    private <T> void ask(Questions<T> questions, ActorRef<T> replyTo, LongFunction<ToAgent> question) {

        if (state instanceof State.Attached attached) {
            attached.link().send(question.apply(questions.add(replyTo)));
        } else {
            replyTo.tell(questions.unanswered());
        }
    }

    private void onFence() {
        LOG.info("fencing {} over SSH", instance());
        assignment = Optional.empty();
        works.clear();
        closeLink();
        var alreadyFencing = state instanceof State.Fencing;
        state = new State.Fencing();
        if (!alreadyFencing) {
            var self = getContext().getSelf();
            connector.fence(profile, outcome -> self.tell(new FenceSaid(outcome)));
        }
    }

    private void onFenceSaid(FenceOutcome outcome) {
        LOG.info("fencing of {} finished: {}", instance(), outcome);
        parent.accept(new NodeNews.FenceEnded(instance(), outcome));
        // The outcome has said something of the host; how the next try ends is news again.
        toldDetached = Optional.empty();
        if (state instanceof State.Fencing) {
            open();
        }
    }

    private void onLinkEvent(LinkEvent event) {
        switch (event) {
            case LinkEvent.Progress(var step) -> {
                watchConnector();
                LOG.debug("{}: {}", instance(), step);
                parent.accept(new NodeNews.Progress(instance(), step));
            }
            case LinkEvent.Attached(var welcome) -> onAttached(welcome);
            case LinkEvent.Received(var message) -> {
                watchAgent();
                onMessage(message);
            }
            case LinkEvent.Lost(var reach, var why) -> onLost(reach, why);
        }
    }

    private void onAttached(FromAgent.Welcome welcome) {
        if (!(state instanceof State.Connecting(var life, var link, var opened))) {
            return;
        }
        state = new State.Attached(life, link);
        toldDetached = Optional.empty();
        reported = false;
        timers.cancel(SILENT);
        watchAgent();
        LOG.info("connected to agent process {} of {}, build {}", welcome.processId(), instance(), welcome.build());
        if (!opened.equals(profile)) {
            link.configure(profile);
        }
        cancellations.forEach(link::send);
        cancellations.clear();
        assignment.map(ToAgent.Assign::new).ifPresent(link::send);
        works.values().forEach(work -> link.send(toAgent(work)));
        parent.accept(new NodeNews.Attached(instance()));
    }

    private void onMessage(FromAgent message) {
        switch (message) {
            case FromAgent.Welcome _ -> {}
            case FromAgent.Reported(var report) -> onReport(report);
            case FromAgent.Requested requested -> {
                var self = getContext().getSelf();
                parent.accept(new NodeNews.Requested(instance(), requested, reply -> self.tell(new Relay(reply))));
            }
            case FromAgent.StaleEpoch(var offered, var accepted) ->
                parent.accept(new NodeNews.StaleEpoch(instance(), offered, accepted));
            case FromAgent.AssignmentRequested() ->
                assignment.map(ToAgent.Assign::new).ifPresent(this::sendWhenAttached);
            case FromAgent.Upgrade(var said) -> parent.accept(new NodeNews.Upgrade(instance(), said));
            case FromAgent.DriftFound(var question, var drift) -> drifts.answer(question, drift);
            case FromAgent.Reconnected(var question, var answer) -> reconnections.answer(question, answer);
            case FromAgent.CatalogRead(var question, var catalog) -> catalogs.answer(question, catalog);
            case FromAgent.Rejected(var operation, var reason) -> {
                LOG.warn("the agent of {} rejected a request: {}", instance(), reason);
                operation.ifPresent(works::remove);
                parent.accept(new NodeNews.Rejected(instance(), operation, reason));
            }
        }
    }

    private void onReport(AgentReport report) {
        // Only now: an agent that welcomes and falls over at once must not be tried for ever without a pause.
        backoff = Backoff.NONE;
        reported = true;
        report.outcomes().forEach(outcome -> works.remove(outcome.operation()));
        parent.accept(new NodeNews.Reported(instance(), report));
    }

    private void onLost(Reach reach, String why) {
        closeLink();
        // A host that is down is found as soon as it has booted. A busy one keeps its pauses.
        backoff = (hasWaitedForHost && why.contains("No route to host") && state instanceof State.Connecting
                        ? Backoff.NONE
                        : backoff)
                .afterFailure();
        var delay = backoff.delay(random);
        state = new State.BackingOff();
        timers.startSingleTimer(HEARTBEAT, Tick.REOPEN, delay);
        tellDetached(reach, why, "retrying in " + Amounts.seconds(delay));
    }

    private void tellDetached(Reach reach, String why, String next) {
        if (toldDetached.filter(told -> told == reach).isPresent()) {
            LOG.debug("{} is still unreachable: {}", instance(), why);
            parent.accept(new NodeNews.Progress(instance(), why));
        } else {
            LOG.info("no connection to the agent of {}: {}; {}", instance(), why, next);
            toldDetached = Optional.of(reach);
            parent.accept(new NodeNews.Detached(instance(), reach, why));
        }
    }

    private void onTick(Tick tick) {
        switch (tick) {
            case QUIET -> onQuiet();
            case SILENT ->
                tellDetached(
                        Reach.AGENT_UNREACHABLE,
                        "no report from the agent for " + patience().toMillis() + " ms",
                        "reconnecting");
            case STALLED ->
                onLost(Reach.HOST_UNREACHABLE, "the connection attempt has made no progress for " + CONNECTOR_PATIENCE);
            case UNANSWERED -> hasWaitedForHost = true;
            case REOPEN -> open();
            case AGAIN -> sayAgain();
        }
    }

    private void onQuiet() {
        parent.heartbeatMissed(instance());
        // The new link is opened ahead of time, so that a stopped agent is replaced before the lease of its server
        // expires.
        var left = patience().minus(silentFor);
        var untilReopened = left.minus(timings().probe());
        if (!untilReopened.isPositive()) {
            closeLink();
            open((opened, listener) -> connector.reopen(opened, left, listener));
            timers.startSingleTimer(SILENT, Tick.SILENT, left);
            return;
        }
        sendWhenAttached(new ToAgent.RequestReport());
        var self = getContext().getSelf();
        var silence = silences;
        connector.probe(profile, timings().probe(), answers -> self.tell(new Probed(silence, answers)));
        awaitAgent(
                untilReopened.compareTo(timings().silence()) < 0
                        ? untilReopened
                        : timings().silence());
    }

    private void awaitAgent(Duration time) {
        silentFor = silentFor.plus(time);
        timers.startSingleTimer(HEARTBEAT, Tick.QUIET, time);
    }

    private void open() {
        open(connector::open);
    }

    private void open(BiFunction<NodeProfile, Consumer<LinkEvent>, Link> opening) {
        lives++;
        var life = lives;
        var self = getContext().getSelf();
        LOG.debug("connecting to {} at {}", instance(), profile.address());
        var instance = instance();
        inbox = new LinkInbox(
                report -> parent.takesHeartbeat(new NodeNews.Reported(instance, report)),
                event -> self.tell(new LinkSaid(life, event)));
        var link = opening.apply(profile, inbox);
        state = new State.Connecting(life, link, profile);
        hasWaitedForHost = false;
        timers.startSingleTimer(Tick.UNANSWERED, Tick.UNANSWERED, SLOW_ATTEMPT);
        watchConnector();
    }

    private void reopen() {
        closeLink();
        open();
    }

    private void closeLink() {
        inbox.close();
        timers.cancel(HEARTBEAT);
        timers.cancel(SILENT);
        drifts.giveUp();
        catalogs.giveUp();
        reconnections.giveUp();
        switch (state) {
            case State.Connecting connecting -> connecting.link().close();
            case State.Attached attached -> attached.link().close();
            case State.BackingOff _, State.Fencing _ -> {}
        }
    }

    /** One timer for all: each state waits for one thing only. */
    private void watchConnector() {
        if (state instanceof State.Connecting) {
            timers.startSingleTimer(HEARTBEAT, Tick.STALLED, CONNECTOR_PATIENCE);
        }
    }

    private void watchAgent() {
        if (state instanceof State.Attached) {
            var late = new Late(++silences);
            var context = getContext();
            timers.cancel(HEARTBEAT);
            inbox.await(() -> context.scheduleOnce(lateReport, context.getSelf(), late));
        }
    }

    private boolean isOfThisLife(long life) {
        return switch (state) {
            case State.Connecting connecting -> connecting.life() == life;
            case State.Attached attached -> attached.life() == life;
            case State.BackingOff _, State.Fencing _ -> false;
        };
    }

    private void sayAgain() {
        timers.startSingleTimer(AGAIN, Tick.AGAIN, SAID_AGAIN);
        assignment.map(ToAgent.Assign::new).ifPresent(this::sendWhenAttached);
    }

    private void sendWhenAttached(ToAgent message) {
        if (state instanceof State.Attached attached) {
            attached.link().send(message);
        }
    }

    private static ToAgent toAgent(Perform perform) {
        return new ToAgent.Perform(perform.operation(), perform.epoch(), perform.work(), perform.restoration());
    }

    private InstanceId instance() {
        return profile.instance();
    }

    private Timings timings() {
        return Timings.of(profile.settings());
    }

    /** How long the agent may be silent while its host answers. The primary's has less, as its successor has to renew the lease in time. */
    private Duration patience() {
        if (!reported) {
            return FIRST_REPORT;
        }
        var tolerance = timings().tolerance();
        return assignment.filter(Assignment.Lead.class::isInstance).isPresent()
                ? tolerance.minusMillis(tolerance.toMillis() / 6)
                : tolerance;
    }
}
