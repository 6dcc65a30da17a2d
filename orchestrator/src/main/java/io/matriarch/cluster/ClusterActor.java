package io.matriarch.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandlerWithReply;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import akka.persistence.typed.javadsl.ReplyEffect;
import akka.persistence.typed.javadsl.SignalHandler;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.backup.BackupCalendar;
import io.matriarch.cluster.internal.clock.ClockWatch;
import io.matriarch.cluster.internal.common.ClusterCondition;
import io.matriarch.cluster.internal.idle.Idleness;
import io.matriarch.cluster.internal.journal.ClusterLog;
import io.matriarch.cluster.internal.journal.JournalCheck;
import io.matriarch.cluster.internal.site.SiteCourier;
import io.matriarch.failover.Assessment.Need;
import io.matriarch.failover.Deposed;
import io.matriarch.failover.Observations;
import io.matriarch.lease.LeaderWatch;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.node.NodeConnector.Reach;
import io.matriarch.node.NodeNews;
import io.matriarch.node.NodeSupervisor;
import io.matriarch.persistence.journal.SnapshotPolicy;
import io.matriarch.persistence.projection.EventTags;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.backup.Catalog;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.clock.RecordedTimes;
import io.matriarch.protocol.internal.drain.Reconnection;
import io.matriarch.protocol.internal.job.RestoreQuery;
import io.matriarch.protocol.spec.ClusterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * One PostgreSQL cluster: a shell that persists what {@link ClusterDecider} and {@link ClusterReactions} decide, and tells its
 * supervisors what follows from the state. Nothing is done outside before it is in the journal; after recovery everything
 * unfinished follows from the state again.
 */
public final class ClusterActor
        extends EventSourcedBehaviorWithEnforcedReplies<ClusterActor.Message, ClusterEvent, ClusterState> {

    /** What the actor may be told. */
    public sealed interface Message {}

    /**
     * Carry out a command.
     *
     * @param notAfter by the actor's clock; later its caller may have been told of a time-out, so it is refused
     */
    public record Execute(
            ClusterCommand command,
            Optional<Attribution> by,
            ActorRef<CommandAnswer> replyTo,
            Optional<Instant> notAfter)
            implements Message {
        /** Without a deadline. */
        public Execute(ClusterCommand command, Optional<Attribution> by, ActorRef<CommandAnswer> replyTo) {
            this(command, by, replyTo, Optional.empty());
        }

        /** Without a caller. */
        public Execute(ClusterCommand command, ActorRef<CommandAnswer> replyTo) {
            this(command, Optional.empty(), replyTo);
        }
    }

    /** Say how things are. */
    public record GetView(ActorRef<ClusterView> replyTo) implements Message {}

    /** Say what of the inside of the leader somebody has changed by hand. */
    public record FindDrift(List<CatalogObject> drops, ActorRef<DriftReport> replyTo) implements Message {

        public FindDrift {
            drops = List.copyOf(drops);
        }
    }

    /** Have the poolers of one member renew their server connections. */
    public record Reconnect(InstanceId instance, ActorRef<Reconnection> replyTo) implements Message {}

    /** Say what the backup repositories of one host hold. */
    public record ReadCatalog(
            InstanceId instance, boolean archivesFirst, ActorRef<Catalog> replyTo, Optional<RestoreQuery> query)
            implements Message {}

    /** @param life in which it was heard: what waited while the actor recovered is no news */
    private record Heard(NodeNews news, long number, long life, long sentNanos) implements Message {}

    private record KeySeen(LeaderKey key, long life) implements Message {}

    /** It should not have; its ref, since a name does not say which one it was. */
    record SupervisorEnded(InstanceId instance, ActorRef<NodeSupervisor.Command> supervisor) implements Message {}

    private record JournalAnswered(JournalCheck.Head head, long life) implements Message {}

    /** Everything has been heard that waited while the event of that number was being written. */
    private record CaughtUp(long sequenceNumber) implements Message {}

    /** etcd has answered the {@link DeciderKey}, or one of the {@link Drivers} has its answer; it goes on with {@code step}. */
    private record EtcdAnswered(Runnable step, long life) implements Message {}

    private enum Tick implements Message {
        TICK
    }

    private static final Duration TICK_EVERY = Duration.ofMillis(250);
    /** While all is well, but something still waits for its time. An idle cluster has no tick. */
    private static final Duration TICK_IN_PEACE = Duration.ofSeconds(1);

    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(100);

    private static final BackoffSupervisorStrategy RECOVER_AGAIN =
            SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2);

    private final ActorContext<Message> context;
    private final TimerScheduler<Message> timers;
    private final ClusterName name;
    private final Surroundings surroundings;
    private final SiteCourier.Clusters others;
    private final SteadyClock clock;

    private final AttributionAdapter attributions = new AttributionAdapter();
    private final WaitingReads reads = new WaitingReads();
    private final LeaderKeyWatch watch;
    private final ClusterLog story;
    private long lives;
    private long heard;
    private IdleWatch idle;
    private JournalCheck journalCheck;
    private Crew crew;
    private Drivers drivers;
    private Observations seen;

    private Optional<DeciderKey> deciderKey = Optional.empty();
    private Instant askedAt = Instant.MIN;
    private long caughtUpTo;
    private ClockWatch clockWatch;
    private OwnStall stall = new OwnStall();
    private Duration tickEvery = TICK_EVERY;
    private BackupCalendar calendar = BackupCalendar.from(Instant.MIN);

    private ClusterActor(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            ClusterName name,
            PersistenceId persistenceId,
            Surroundings surroundings,
            SiteCourier.Clusters others) {
        super(persistenceId, RECOVER_AGAIN);
        this.others = others;
        this.context = context;
        this.timers = timers;
        this.name = name;
        this.surroundings = surroundings;
        this.watch = new LeaderKeyWatch(surroundings.leaders());
        this.story = new ClusterLog(name, context::getLog);
        this.clock = new SteadyClock(surroundings.clock(), surroundings.ticker());
        this.seen = Observations.none(clock.instant());
        this.clockWatch = new ClockWatch(ClusterState.unknown(name));
        this.idle = idleWatch();
        this.journalCheck = journalCheck();
        this.crew = new Crew(context, surroundings, idle);
        this.drivers = new Drivers(surroundings, others, inActor());
    }

    /** The behavior of the cluster {@code name}. Its other site may be a cluster of this installation. */
    public static Behavior<Message> create(
            ClusterName name, PersistenceId persistenceId, Surroundings surroundings, SiteCourier.Clusters others) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            var actor = new ClusterActor(context, timers, name, persistenceId, surroundings, others);
            return Behaviors.supervise(LooksThroughStash.around(Behaviors.intercept(() -> actor.reads, actor)))
                    .onFailure(BehindTheJournalException.class, RECOVER_AGAIN);
        }));
    }

    @Override
    public ClusterState emptyState() {
        return ClusterState.unknown(name);
    }

    @Override
    public EventHandler<ClusterState, ClusterEvent> eventHandler() {
        return ClusterState::evolve;
    }

    @Override
    public CommandHandlerWithReply<Message, ClusterEvent, ClusterState> commandHandler() {
        return this::onMessage;
    }

    @Override
    public SignalHandler<ClusterState> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), this::onRecovered)
                .onSignal(PreRestart.instance(), state -> end())
                .onSignal(PostStop.instance(), state -> end())
                .build();
    }

    @Override
    public boolean shouldSnapshot(ClusterState state, ClusterEvent event, long sequenceNumber) {
        return sequenceNumber % SnapshotPolicy.EVERY_EVENTS == 0;
    }

    @Override
    public EventAdapter<ClusterEvent, ?> eventAdapter() {
        return attributions;
    }

    @Override
    public Set<String> tagsFor(ClusterEvent event) {
        return EventTags.of(event);
    }

    private ReplyEffect<ClusterEvent, ClusterState> onMessage(ClusterState state, Message message) {
        if (message instanceof GetView) {
            reads.answered();
        } else {
            idle.end().ifPresent(latest -> {
                seen = latest;
                skipCalendarToNow(state);
                tick(TICK_EVERY);
            });
        }
        return switch (message) {
            case Execute execute -> onExecute(state, execute);
            case GetView ask ->
                Effect().reply(ask.replyTo(), idle.<ClusterView>read(seen, latest -> view(state, latest)));
            case FindDrift find -> onFindDrift(state, find);
            case Reconnect order -> {
                crew.reconnect(order);
                yield Effect().noReply();
            }
            case ReadCatalog read -> {
                crew.readCatalog(read);
                yield Effect().noReply();
            }
            case Heard(var news, var number, var life, var sentNanos)
            when life == lives -> {
                heard = number;
                yield onNews(state, news, sentNanos);
            }
            case KeySeen sighting when sighting.life() == lives -> onKey(state, sighting.key());
            case JournalAnswered answered when answered.life() == lives -> onJournalAnswered(answered.head());
            case EtcdAnswered answered
            when answered.life() == lives -> {
                answered.step().run();
                yield react(state);
            }
            case EtcdAnswered stale -> Effect().noReply();
            case Heard stale -> Effect().noReply();
            case KeySeen stale -> Effect().noReply();
            case JournalAnswered stale -> Effect().noReply();

            case SupervisorEnded(var instance, var supervisor) -> onSupervisorEnded(state, instance, supervisor);
            case CaughtUp caughtUp -> onCaughtUp(state, caughtUp.sequenceNumber());
            case Tick tick -> onTick(state);
        };
    }

    /** In place of the ticks that an idle cluster lacks. Otherwise a schedule that is declared next would count for the time that has passed. */
    private void skipCalendarToNow(ClusterState state) {
        var due = calendar.advance(DecisionContext.preview(state, seen, clock.instant()));
        if (due.events().isEmpty()) {
            calendar = due.next();
        }
    }

    private void onRecovered(ClusterState state) {
        // Another orchestrator's clock may have been ahead of ours.
        clock.isAfter(RecordedTimes.latest(state));
        clockWatch = new ClockWatch(state);
        begin();
        story.recovered(state);
        direct(state);
    }

    /**
     * Also after each restart of this very object: when an event could not be persisted Akka has stopped the timers and all
     * children, and what was observed before is old.
     */
    private void begin() {
        lives++;
        reads.reset();
        seen = Observations.none(clock.instant());
        caughtUpTo = lastSequenceNumber(context);
        heard = 0;
        idle = idleWatch();
        journalCheck = journalCheck();
        crew = new Crew(context, surroundings, idle);
        drivers = new Drivers(surroundings, others, inActor());
        askedAt = Instant.MIN;
        calendar = BackupCalendar.from(clock.instant());
        tick(TICK_EVERY);
        journalCheck.start(caughtUpTo);
    }

    /** Its news come straight to the actor: by way of an adapter each would take two steps. */
    private IdleWatch idleWatch() {
        var self = context.getSelf();
        var life = lives;
        return new IdleWatch(
                (news, number) -> self.tell(
                        new Heard(news, number, life, surroundings.ticker().nanos())),
                () -> self.tell(Tick.TICK));
    }

    private JournalCheck journalCheck() {
        var self = context.getSelf();
        var life = lives;
        var deputy = idle;
        return new JournalCheck(
                context.getSystem(), surroundings.journal(), persistenceId().id(), head -> {
                    if (!deputy.isIdleAt(head.last())) {
                        self.tell(new JournalAnswered(head, life));
                    }
                });
    }

    private Consumer<Runnable> inActorUnlessIdle() {
        var deputy = idle;
        var inActor = inActor();
        return step -> {
            if (!deputy.takesAnswer(step)) {
                inActor.accept(step);
            }
        };
    }

    private Consumer<Runnable> inActor() {
        var self = context.getSelf();
        var life = lives;
        return step -> self.tell(new EtcdAnswered(step, life));
    }

    private void tick(Duration every) {
        tickEvery = every;
        timers.startTimerWithFixedDelay(Tick.TICK, Tick.TICK, every);
    }

    /**
     * Of two copies of this actor the journal lets one persist, and the other learns of it when it wants to persist as well. One that
     * thinks it has nothing to say would never learn of it, and wait for ever for what the other has ended. Not knowing is not being
     * behind. Nothing of our own is under way here, for a message waits until what is being persisted is.
     */
    private ReplyEffect<ClusterEvent, ClusterState> onJournalAnswered(JournalCheck.Head head) {
        var ours = lastSequenceNumber(context);
        if (head.last() > ours || head.last() < head.written()) {
            throw new BehindTheJournalException(name, ours, head.last());
        }
        deciderKey.ifPresent(DeciderKey::journalChecked);
        return Effect().noReply();
    }

    /** Sets the clock, and moves or forgets every time that is kept outside the state. The drivers are idle. */
    private void jump(Duration by) {
        clock.jump(by);
        seen = RecordedTimes.shifted(Observations.class, seen, by);
        calendar = calendar.afterCorrection(by);
        stall = new OwnStall();
        askedAt = Instant.MIN;
        drivers = new Drivers(surroundings, others, inActor());
    }

    /** What the calendar orders is decided on as if an operator had, once nothing else is under way. */
    private ReplyEffect<ClusterEvent, ClusterState> onTick(ClusterState state) {
        var now = clock.instant();
        if (!isBehindItsNews() && ClusterCondition.isCalm(state) && mayReact(state)) {
            var due = calendar.advance(new DecisionContext(state, seen, now, surroundings.ids()));
            calendar = due.next();
            if (!due.events().isEmpty()) {
                return record(due.events());
            }
        }
        return react(state);
    }

    private ReplyEffect<ClusterEvent, ClusterState> onExecute(ClusterState state, Execute execute) {
        // Writing the command's events would hide a stall that has just ended.
        var _ = isCatchingUp();
        deciderKey.ifPresent(key -> key.noticeStall(state, lastSequenceNumber(context)));
        var turn = turn(state, execute);
        var command = execute.command().withoutOptions();
        if (turn.isAccepted() && command instanceof ClusterCommand.Apply(var spec)) {
            onApplied(state, spec);
        }
        if (turn.events().isEmpty()) {
            if (turn.isAccepted() && !isBehindItsNews()) {
                direct(state);
            }
            return Effect().reply(execute.replyTo(), turn.answer().apply(lastSequenceNumber(context)));
        }
        return Effect()
                .persist(attributions.attach(turn.events(), execute.by()))
                .thenRun((ClusterState next) -> {
                    onPersisted(turn.events());
                    var answer = turn.answer().apply(lastSequenceNumber(context));
                    if (answer instanceof CommandAnswer.Accepted accepted && deciderKey.isPresent()) {
                        deciderKey.get().acknowledge(command, accepted, execute.replyTo()::tell);
                    } else {
                        execute.replyTo().tell(answer);
                    }
                })
                .thenNoReply();
    }

    private CommandTurn turn(ClusterState state, Execute execute) {
        if (execute.notAfter().filter(clock.peek()::isAfter).isPresent()) {
            return CommandTurn.refusing(new Refusal.NotReady(
                    name, "the command has waited too long for its orchestrator, and was not executed"));
        }
        if (state.lifecycle() == Lifecycle.UNKNOWN && clock.gap().abs().compareTo(ClockWatch.NOTICEABLE) > 0) {
            jump(clock.gap());
        }
        var decision = new DecisionContext(state, seen, clock.instant(), surroundings.ids());
        return deciderKey
                .flatMap(key -> key.refusal(
                        state,
                        lastSequenceNumber(context),
                        seen,
                        execute.command().withoutOptions()))
                .map(CommandTurn::refusing)
                .orElseGet(() -> CommandTurn.of(decision, execute.command(), log()));
    }

    private void onApplied(ClusterState state, ClusterSpec spec) {
        if (state.lifecycle() == Lifecycle.REMOVED) {
            // The hosts may have changed in any way since their last reports.
            List.copyOf(seen.nodes().keySet()).forEach(id -> seen = seen.without(id));
        }
        seen = seen.applied(spec, clock.instant());
        // What was declared before may have been changed by hand.
        crew.remindOfDeclaration();
    }

    private ReplyEffect<ClusterEvent, ClusterState> record(List<ClusterEvent> events) {
        return Effect()
                .persist(events)
                .thenRun((ClusterState next) -> onPersisted(events))
                .thenNoReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> onFindDrift(ClusterState state, FindDrift find) {
        state.leader()
                .map(Leadership::instance)
                .filter(crew::supervises)
                .ifPresentOrElse(
                        leader -> crew.findDrift(leader, find),
                        () -> find.replyTo().tell(DriftReport.unknown("it currently has no leader")));
        return Effect().noReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> onNews(ClusterState state, NodeNews news, long sentNanos) {
        var repeated = Sightings.isRepeated(seen, news);
        seen = Sightings.add(state, seen, news, clock.instant());
        switch (news) {
            case NodeNews.FenceEnded ended -> crew.fenceEnded(ended.instance(), ended.outcome(), clock.instant());
            case NodeNews.Requested requested ->
                RestRelay.take(
                        context,
                        state,
                        requested,
                        clock.peek().minusNanos(surroundings.ticker().nanos() - sentNanos));
            case NodeNews.StaleEpoch n ->
                log().warn(
                                "{}: the agent rejected stale epoch {}; it has accepted epoch {}",
                                n.instance(),
                                n.offered(),
                                n.accepted());
            case NodeNews.Upgrade(var from, var message) -> {
                crew.upgrades().forward(state, from, message);
                var answered = UpgradeOrders.event(state, from, message, clock.instant()).stream()
                        .toList();
                if (!answered.isEmpty() && mayReact(state)) {
                    return record(answered);
                }
            }
            // Of its link and of what the agent says to orders the supervisor has told the log.
            case NodeNews.Attached _, NodeNews.Detached _, NodeNews.Rejected _ -> {}
            case NodeNews.Reported _, NodeNews.Progress _ -> {}
        }
        // Mostly an agent says what it said before, and nothing is under way: then the next tick is early enough.
        return repeated && ClusterCondition.isCalm(state) ? Effect().noReply() : react(state);
    }

    /** What it was told is lost with it: the next tick starts another one and tells it all again. */
    private ReplyEffect<ClusterEvent, ClusterState> onSupervisorEnded(
            ClusterState state, InstanceId instance, ActorRef<NodeSupervisor.Command> supervisor) {
        if (crew.lost(instance, supervisor)) {
            log().error("{}: node supervisor terminated unexpectedly; restarting it", instance);
            tick(TICK_EVERY);
            var why = "the node supervisor terminated unexpectedly";
            var now = clock.instant();
            seen = Sightings.add(state, seen, new NodeNews.Detached(instance, Reach.AGENT_UNREACHABLE, why), now);
        }
        return Effect().noReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> onKey(ClusterState state, LeaderKey key) {
        seen = seen.keySeen(key, clock.instant());
        surroundings
                .connector()
                .prefer(name, key instanceof LeaderKey.Absent && state.leader().isPresent());
        return react(state);
    }

    /** The agents may have decided during a stall, so no supervisor may repeat the primary's order from before it. */
    private boolean isCatchingUp() {
        var catchingUp = stall.isCatchingUp(clock.instant());
        if (stall.takeStall()) {
            crew.withdrawLead();
        }
        return catchingUp;
    }

    private ReplyEffect<ClusterEvent, ClusterState> react(ClusterState state) {
        if (isCatchingUp() || isBehindItsNews()) {
            return Effect().noReply();
        }
        seen = stall.sinceLastAbsence(seen);
        var imported = deciderKey(state)
                .map(key -> key.advance(state, lastSequenceNumber(context), seen, clock.instant()))
                .orElse(List.of());
        if (!imported.isEmpty()) {
            return Effect()
                    .persist(imported)
                    .thenRun((ClusterState next) -> onImported(next, imported))
                    .thenNoReply();
        }
        if (!mayReact(state)) {
            direct(state);
            return Effect().noReply();
        }
        var now = clock.instant();
        var decision = new DecisionContext(state, seen, now, surroundings.ids());
        var correction = clockWatch.correction(decision, clock.gap());
        if (correction.isPresent()) {
            return Effect()
                    .persist(List.<ClusterEvent>of(correction.get()))
                    .thenRun((ClusterState next) -> {
                        jump(correction.get().by());
                        skipCalendarToNow(next);
                        onPersisted(List.of(correction.get()));
                    })
                    .thenNoReply();
        }
        var reaction =
                drivers.react(decision).orElseGet(() -> ClusterReactions.react(state, seen, now, surroundings.ids()));
        if (reaction.events().isEmpty()) {
            reaction.needs().forEach(need -> fulfil(state, need));
            direct(state);
            var allWell = ClusterCondition.isAllWell(state, seen);
            if (!allWell) {
                Deposed.toBeFenced(state, seen).forEach(id -> crew.fenceDeposed(id, clock.instant()));
            }
            if (allWell && reaction.needs().isEmpty() && beginsToIdle(state, now)) {
                timers.cancel(Tick.TICK);
                return Effect().noReply();
            }
            var every = allWell ? TICK_IN_PEACE : TICK_EVERY;
            if (!every.equals(tickEvery)) {
                tick(every);
            }
            return advanceEtcdMove(state, now);
        }
        // What is needed is asked for once the events are in the journal, for it may be a fence: then a tick leads here
        // again.
        return Effect()
                .persist(reaction.events())
                .thenRun((ClusterState next) -> onPersisted(reaction.events()))
                .thenNoReply();
    }

    /** If so, this turn must touch nothing more of what it has lent. */
    private boolean beginsToIdle(ClusterState state, Instant now) {
        var decision = DecisionContext.preview(state, seen, now);
        return crew.isIdle(state)
                && drivers.isIdle()
                && Idleness.until(decision, RunningOperations.in(decision), calendar)
                        .map(until -> new IdleWatch.Loan(
                                state, lastSequenceNumber(context), until, clock, clockWatch, stall, deciderKey))
                        .filter(loan -> idle.begin(loan, seen, heard))
                        .isPresent();
    }

    private ReplyEffect<ClusterEvent, ClusterState> advanceEtcdMove(ClusterState state, Instant now) {
        var event = watch.subscription()
                .flatMap(etcd ->
                        drivers.advanceEtcdMove(new DecisionContext(state, seen, now, surroundings.ids()), etcd));
        if (event.isEmpty()) {
            return Effect().noReply();
        }
        // The endpoints for the agents have changed.
        crew.remindOfDeclaration();
        return record(List.of(event.get()));
    }

    /** A leader change that agents began is taken up like one found in the journal after a restart. */
    private void onImported(ClusterState state, List<ClusterEvent> events) {
        clock.isAfter(RecordedTimes.latest(state));
        clockWatch = new ClockWatch(state);
        seen = seen.restarted(clock.instant());
        onPersisted(events);
    }

    /** There is one from the first leader until the cluster is removed. */
    private Optional<DeciderKey> deciderKey(ClusterState state) {
        if (state.lifecycle() == Lifecycle.REMOVED || state.leader().isEmpty()) {
            deciderKey.ifPresent(DeciderKey::forget);
            deciderKey = Optional.empty();
        } else if (deciderKey.isEmpty()) {
            deciderKey = surroundings
                    .deciderKeys()
                    .map(etcd -> new DeciderKey(etcd, state, surroundings.ticker(), inActorUnlessIdle()));
        }
        return deciderKey;
    }

    private boolean mayReact(ClusterState state) {
        return deciderKey(state)
                .map(key -> key.mayReact(state, lastSequenceNumber(context), seen))
                .orElse(true);
    }

    private void fulfil(ClusterState state, Need need) {
        switch (need) {
            case FRESH_REPORTS -> {
                if (mayAskAgain()) {
                    crew.askForReports();
                }
            }
            case LEADER_KEY -> {
                if (mayAskAgain()) {
                    watch.subscription().ifPresent(LeaderWatch.Subscription::refresh);
                }
            }
            case FENCE -> state.leader().map(Leadership::instance).ifPresent(id -> crew.fence(id, clock.instant()));
        }
    }

    /** Every report leads here again: without a pause question and answer would chase each other. */
    private boolean mayAskAgain() {
        var now = clock.instant();
        if (now.isBefore(askedAt.plus(ASK_AGAIN_AFTER))) {
            return false;
        }
        askedAt = now;
        return true;
    }

    /**
     * The journal may have taken seconds, and what came in meanwhile waits and may speak against what was decided: it is heard
     * first, so the word that nothing is left of it goes to the end of the queue.
     */
    private void onPersisted(List<? extends ClusterEvent> events) {
        story.persisted(events);
        stall.wrote(clock.instant());
        journalCheck.wrote(lastSequenceNumber(context));
        context.getSelf().tell(new CaughtUp(lastSequenceNumber(context)));
    }

    private ReplyEffect<ClusterEvent, ClusterState> onCaughtUp(ClusterState state, long sequenceNumber) {
        caughtUpTo = Math.max(caughtUpTo, sequenceNumber);
        return react(state);
    }

    private boolean isBehindItsNews() {
        return caughtUpTo < lastSequenceNumber(context);
    }

    private void direct(ClusterState state) {
        if (mayReact(state) && deciderKey.map(key -> key.isReserved(state)).orElse(true)) {
            crew.direct(state, seen, clock.instant());
        } else {
            crew.connect(state);
        }
        var self = context.getSelf();
        var life = lives;
        watch.follow(state, key -> self.tell(new KeySeen(key, life)));
    }

    /** Releasing the decider key lets the agents take over at once, also when the journal has failed. */
    private void end() {
        var _ = idle.end();
        journalCheck.stop();
        surroundings.connector().prefer(name, false);
        deciderKey.ifPresent(DeciderKey::release);
        deciderKey = Optional.empty();
        watch.close();
    }

    private ClusterView view(ClusterState state, Observations seen) {
        var change = new ClusterCommand.Switchover(Optional.empty());
        var refusal = deciderKey.flatMap(key -> key.refusal(state, lastSequenceNumber(context), seen, change));
        return new ClusterView(
                state,
                lastSequenceNumber(context),
                InstanceRows.of(state, seen),
                ClusterCondition.archives(state, seen),
                InstanceRows.parameters(state, seen),
                Optional.of(LiveInputs.of(state, seen, clock.peek(), refusal)));
    }

    private Logger log() {
        return context.getLog();
    }
}
