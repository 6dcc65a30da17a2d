package io.matriarch.orchestrator.cluster;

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
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.site.SiteMessenger;
import io.matriarch.orchestrator.node.NodeCommand;
import io.matriarch.orchestrator.node.NodeEvent;
import io.matriarch.persistence.journal.SnapshotPolicy;
import io.matriarch.persistence.projection.EventTags;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The persistent actor of one PostgreSQL cluster. It receives the messages and writes the journal; its {@link Reconciler}
 * says what to write and acts on the result. No action precedes its event, and after a recovery all unfinished work
 * follows from the state again.
 */
public final class ClusterActor
        extends EventSourcedBehaviorWithEnforcedReplies<ClusterActor.Message, ClusterEvent, ClusterState> {

    public sealed interface Message {}

    /**
     * Executes a command.
     *
     * @param notAfter by the actor's clock; afterwards the command is refused, because its caller may have timed out
     */
    public record Execute(
            CommandRequest request,
            Optional<Attribution> by,
            ActorRef<CommandAnswer> replyTo,
            Optional<Instant> notAfter)
            implements Message {
        /** Without a deadline. */
        public Execute(ClusterCommand command, Optional<Attribution> by, ActorRef<CommandAnswer> replyTo) {
            this(CommandRequest.of(command), by, replyTo, Optional.empty());
        }

        /** Without a caller. */
        public Execute(ClusterCommand command, ActorRef<CommandAnswer> replyTo) {
            this(command, Optional.empty(), replyTo);
        }
    }

    public record GetView(ActorRef<ClusterView> replyTo) implements Message {}

    /** Asks which roles, databases and privileges on the primary differ from the declared ones. */
    public record FindDrift(List<CatalogObject> drops, ActorRef<DriftReport> replyTo) implements Message {

        public FindDrift {
            drops = List.copyOf(drops);
        }
    }

    /** Has PgBouncer on one member renew its server connections. */
    public record Reconnect(InstanceId instance, ActorRef<Reconnection> replyTo) implements Message {}

    /** Asks what the backup repositories of one host hold. */
    public record ReadCatalog(
            InstanceId instance, boolean archivesFirst, ActorRef<BackupCatalog> replyTo, Optional<RestoreQuery> query)
            implements Message {}

    /** A message from a {@link Mailbox}. It is dropped if the actor has recovered since. */
    sealed interface Callback extends Message {
        long incarnation();
    }

    record FromNode(NodeEvent nodeEvent, long number, long incarnation, long sentNanos) implements Callback {}

    record KeySeen(LeaderKey key, long incarnation) implements Callback {}

    record JournalAnswered(JournalCheck.Head head, long incarnation) implements Callback {}

    /** A call of the {@link DeciderKey} or the {@link OperationDrivers} has its answer, which {@code step} takes. */
    record CallCompleted(Runnable step, long incarnation) implements Callback {}

    /** @param supervisor tells it from a later supervisor of the same instance */
    record SupervisorEnded(InstanceId instance, ActorRef<NodeCommand> supervisor) implements Message {}

    /** All messages that arrived while that event was being written have been handled. */
    private record CaughtUp(long sequenceNumber) implements Message {}

    enum Tick implements Message {
        TICK
    }

    private static final BackoffSupervisorStrategy RECOVER_AGAIN =
            SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2);

    private final ActorContext<Message> context;
    private final ClusterName name;
    private final ClusterDependencies dependencies;
    private final Reconciler reconciler;
    private final ClusterLog log;
    private final AttributionAdapter attributions = new AttributionAdapter();
    private final WaitingReads reads = new WaitingReads();

    private Mailbox mailbox;
    private JournalCheck journalCheck;
    private long caughtUpTo;

    private ClusterActor(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            ClusterName name,
            PersistenceId persistenceId,
            ClusterDependencies dependencies,
            SiteMessenger.Clusters others) {
        super(persistenceId, RECOVER_AGAIN);
        this.context = context;
        this.name = name;
        this.dependencies = dependencies;
        this.log = new ClusterLog(name, context::getLog);
        this.mailbox = new Mailbox(context.getSelf(), 0);
        this.reconciler = new Reconciler(context, timers, name, dependencies, others, mailbox, this::sequence);
        this.journalCheck = journalCheck(mailbox, reconciler.idleWatch());
    }

    /** The behavior of the cluster {@code name}. Its other site may be a cluster of this installation. */
    public static Behavior<Message> create(
            ClusterName name,
            PersistenceId persistenceId,
            ClusterDependencies dependencies,
            SiteMessenger.Clusters others) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            var actor = new ClusterActor(context, timers, name, persistenceId, dependencies, others);
            return Behaviors.supervise(StashFailureUnwrapper.around(Behaviors.intercept(() -> actor.reads, actor)))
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
                .onSignal(PreRestart.instance(), _ -> onStop())
                .onSignal(PostStop.instance(), _ -> onStop())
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

    private void onRecovered(ClusterState state) {
        mailbox = new Mailbox(context.getSelf(), mailbox.incarnation() + 1);
        reads.reset();
        caughtUpTo = sequence();
        reconciler.start(state, mailbox);
        journalCheck = journalCheck(mailbox, reconciler.idleWatch());
        journalCheck.start(caughtUpTo);
        log.recovered(state);
        reconciler.direct(state);
    }

    private void onStop() {
        var _ = reconciler.idleWatch().end();
        journalCheck.stop();
        reconciler.stop();
    }

    private ReplyEffect<ClusterEvent, ClusterState> onMessage(ClusterState state, Message message) {
        if (message instanceof GetView) {
            reads.answered();
        } else {
            reconciler.wake(state);
        }
        return switch (message) {
            case Execute execute -> onExecute(state, execute);
            case GetView(var replyTo) -> Effect().reply(replyTo, reconciler.view(state));
            case FindDrift find -> withoutEvents(() -> reconciler.supervisors().findDrift(state, find));
            case Reconnect order -> withoutEvents(() -> reconciler.supervisors().reconnect(order));
            case ReadCatalog read ->
                withoutEvents(() -> reconciler.supervisors().readCatalog(read));
            case Callback callback ->
                callback.incarnation() == mailbox.incarnation()
                        ? onCallback(state, callback)
                        : Effect().noReply();
            case SupervisorEnded(var instance, var supervisor) ->
                withoutEvents(() -> reconciler.onSupervisorEnded(state, instance, supervisor));
            case CaughtUp(var sequenceNumber) -> {
                caughtUpTo = Math.max(caughtUpTo, sequenceNumber);
                yield react(state);
            }
            case Tick _ -> {
                var scheduled = reconciler.scheduledEvents(state, hasUnreadMessages());
                yield scheduled.isEmpty() ? react(state) : record(scheduled);
            }
        };
    }

    private ReplyEffect<ClusterEvent, ClusterState> onCallback(ClusterState state, Callback callback) {
        return switch (callback) {
            case FromNode message -> onFromNode(state, message);
            case KeySeen seen -> {
                reconciler.onKey(state, seen.key());
                yield react(state);
            }
            case JournalAnswered answered -> withoutEvents(() -> onJournalAnswered(answered.head()));
            case CallCompleted call -> {
                call.step().run();
                yield react(state);
            }
        };
    }

    private ReplyEffect<ClusterEvent, ClusterState> onExecute(ClusterState state, Execute execute) {
        var result = reconciler.decide(state, execute);
        if (result.events().isEmpty()) {
            if (result.isAccepted() && !hasUnreadMessages()) {
                reconciler.direct(state);
            }
            return Effect().reply(execute.replyTo(), result.answer().apply(sequence()));
        }
        return Effect()
                .persist(attributions.attach(result.events(), execute.by()))
                .thenRun((ClusterState _) -> {
                    onPersisted(result.events());
                    reconciler.reply(execute, result.answer().apply(sequence()));
                })
                .thenNoReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> onFromNode(ClusterState state, FromNode message) {
        var repeated = reconciler.isRepeated(message.nodeEvent());
        var events = reconciler.observe(state, message);
        if (!events.isEmpty()) {
            return record(events);
        }
        // Most reports repeat the last one. Unless an operation is running, the next tick is early enough for those.
        return repeated && ClusterCondition.hasStablePrimary(state) ? Effect().noReply() : react(state);
    }

    /**
     * Of two copies of this actor, the journal lets only one persist. The other would notice that only when it writes
     * too, so without this check it could wait for ever for an operation that has ended. No write of this copy is in
     * progress here, because messages are stashed during a write.
     */
    private void onJournalAnswered(JournalCheck.Head head) {
        if (head.last() > sequence() || head.last() < head.written()) {
            throw new BehindTheJournalException(name, sequence(), head.last());
        }
        reconciler.onJournalChecked();
    }

    private ReplyEffect<ClusterEvent, ClusterState> react(ClusterState state) {
        if (reconciler.isCatchingUp() || hasUnreadMessages()) {
            return Effect().noReply();
        }
        var write = reconciler.react(state);
        if (write.isEmpty()) {
            return Effect().noReply();
        }
        return Effect()
                .persist(write.events())
                .thenRun((ClusterState next) -> {
                    write.afterwards().accept(next);
                    onPersisted(write.events());
                })
                .thenNoReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> record(List<ClusterEvent> events) {
        return Effect()
                .persist(events)
                .thenRun((ClusterState _) -> onPersisted(events))
                .thenNoReply();
    }

    private ReplyEffect<ClusterEvent, ClusterState> withoutEvents(Runnable action) {
        action.run();
        return Effect().noReply();
    }

    /**
     * A write may take seconds, and reports that arrived meanwhile may contradict the decision. The actor therefore acts
     * only after {@link CaughtUp}, which is queued behind them.
     */
    private void onPersisted(List<ClusterEvent> events) {
        log.persisted(events);
        reconciler.onPersisted();
        journalCheck.wrote(sequence());
        context.getSelf().tell(new CaughtUp(sequence()));
    }

    /** Whether messages from during the last write may still be waiting. */
    private boolean hasUnreadMessages() {
        return caughtUpTo < sequence();
    }

    private JournalCheck journalCheck(Mailbox to, IdleWatch idle) {
        return new JournalCheck(
                context.getSystem(), dependencies.journal(), persistenceId().id(), head -> {
                    if (!idle.isIdleAt(head.last())) {
                        to.journalAnswered(head);
                    }
                });
    }

    private long sequence() {
        return lastSequenceNumber(context);
    }
}
