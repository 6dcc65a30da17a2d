package io.matriarch.simulator.check;

import io.matriarch.simulator.durability.AcknowledgedWritesAreReplicated;
import io.matriarch.simulator.durability.ClonesAreTheLastResort;
import io.matriarch.simulator.durability.CommitsGoOnWithoutStandbys;
import io.matriarch.simulator.durability.CommitsReachAnotherZone;
import io.matriarch.simulator.durability.DataIsNeverDeletedUnreplaced;
import io.matriarch.simulator.durability.DetachedStandbysStayDetached;
import io.matriarch.simulator.durability.EndOfWalMatchesDisk;
import io.matriarch.simulator.durability.FormerStandbySetsAreDropped;
import io.matriarch.simulator.durability.LossWithinRpo;
import io.matriarch.simulator.durability.NoLossWithoutConsent;
import io.matriarch.simulator.durability.ReadableCommitsSurvive;
import io.matriarch.simulator.durability.StandbysHoldNoCommits;
import io.matriarch.simulator.durability.SynchronousSetsAreInherited;
import io.matriarch.simulator.durability.WalIsKept;
import io.matriarch.simulator.failover.BriefDisconnectsAreTolerated;
import io.matriarch.simulator.failover.CandidatesHaveTime;
import io.matriarch.simulator.failover.EligibleStandbyIsPromoted;
import io.matriarch.simulator.failover.MostAdvancedDetachedIsPromoted;
import io.matriarch.simulator.failover.NoFailoverWithoutAFault;
import io.matriarch.simulator.failover.NoFlapping;
import io.matriarch.simulator.failover.OldPrimaryIsFenced;
import io.matriarch.simulator.failover.OutageWithinRto;
import io.matriarch.simulator.failover.PromotionsShareNoTimeline;
import io.matriarch.simulator.failover.SilenceIsNoticed;
import io.matriarch.simulator.failover.SlowIsNotDead;
import io.matriarch.simulator.failover.StuckFailoversAbort;
import io.matriarch.simulator.failover.StuckSwitchoversAbort;
import io.matriarch.simulator.failover.TheBestIsPromoted;
import io.matriarch.simulator.fencing.DemotionIsFinal;
import io.matriarch.simulator.fencing.FreezesEnd;
import io.matriarch.simulator.fencing.IsolatedPrimariesFreeze;
import io.matriarch.simulator.fencing.KeyBeforePromotion;
import io.matriarch.simulator.fencing.KillsHaveCauses;
import io.matriarch.simulator.fencing.LeaderKeyIsReleased;
import io.matriarch.simulator.fencing.LeaseAndEpochMoveForward;
import io.matriarch.simulator.fencing.MembersAcknowledgeFailsafe;
import io.matriarch.simulator.fencing.NoCandidateWithoutEtcd;
import io.matriarch.simulator.fencing.NoStaleCommandTakesEffect;
import io.matriarch.simulator.fencing.NoWriteOnAnOldTimeline;
import io.matriarch.simulator.fencing.OnePrimaryAtATime;
import io.matriarch.simulator.fencing.OnlyMembersAct;
import io.matriarch.simulator.fencing.PersistBeforeAnswer;
import io.matriarch.simulator.fencing.PostmastersOutliveOurFaults;
import io.matriarch.simulator.fencing.RestartsAreRecordedInEtcd;
import io.matriarch.simulator.fencing.WritableOnlyUntilDeadline;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.DecisionOrder;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.history.TraceEvent.WriteFailed;
import io.matriarch.simulator.history.TraceEvent.WriteUnknown;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExemptions;
import io.matriarch.simulator.invariant.DeadlineExtensions;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import io.matriarch.simulator.invariant.StandbyDetachments;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.journal.DecisionsAreReproducible;
import io.matriarch.simulator.journal.DecisionsReachTheJournal;
import io.matriarch.simulator.journal.EtcdEvidenceIsCurrent;
import io.matriarch.simulator.journal.EventsAreAccurate;
import io.matriarch.simulator.journal.OneWriterPerSequenceNumber;
import io.matriarch.simulator.journal.RecordedTimesAreAccurate;
import io.matriarch.simulator.journal.ReplayIsLiveState;
import io.matriarch.simulator.sla.Disruptions;
import io.matriarch.simulator.sla.Loss;
import io.matriarch.simulator.sla.Outage;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All checkers of one trial. Feed it the trial's events, call {@link #end}, then read the results. */
public final class Checkers implements History.Listener {

    /** These hold whatever an operator does, and whatever happens to another cluster. */
    private static final List<Class<? extends Checker>> OF_SAFETY = List.of(
            NoWriteOnAnOldTimeline.class,
            PromotionsShareNoTimeline.class,
            LeaseAndEpochMoveForward.class,
            NoStaleCommandTakesEffect.class,
            MostAdvancedDetachedIsPromoted.class,
            NoLossWithoutConsent.class,
            AcknowledgedWritesAreReplicated.class,
            EndOfWalMatchesDisk.class,
            RestartsAreRecordedInEtcd.class,
            SynchronousSetsAreInherited.class,
            DecisionsAreReproducible.class,
            OldPrimaryIsFenced.class,
            NoCandidateWithoutEtcd.class,
            WritableOnlyUntilDeadline.class,
            DemotionIsFinal.class,
            PersistBeforeAnswer.class,
            DetachedStandbysStayDetached.class,
            KeyBeforePromotion.class,
            DataIsNeverDeletedUnreplaced.class,
            NoCrashes.class);

    private final ObservedState observed = new ObservedState();
    private final DeadlineExtensions extensions;
    private final Rpo rpo;
    private final StandbyDetachments revocations;
    private final Findings findings;
    private final OutageWithinRto outages;
    private final LossWithinRpo losses;
    private final SlowIsNotDead stalls;
    private final DecisionsAreReproducible decisions;
    private Checker[] all;
    private Checker[] ofWrites;
    private Checker[] ofLocalWrites;
    private Checker[] ofReports;
    /**
     * These see the journal in the order in which it is written. The others see an agent's decision when etcd commits
     * it.
     */
    private List<Checker> ofJournal;

    private final History.Listener inOrder = new DecisionOrder(this::judge);
    private Optional<NoLossWithoutConsent> consent = Optional.empty();
    private long nowNanos;
    private boolean ended;

    private Checkers(
            Bounds bounds, @Nullable Disks disks, boolean usual, boolean agentsDecide, Consumer<Violation> sink) {
        findings = new Findings(sink);
        var lease = ExpectedTimings.of(bounds).lease();
        extensions = new DeadlineExtensions(observed, lease.ttl());
        revocations = new StandbyDetachments(observed, extensions);
        var exemptions = new DeadlineExemptions(observed, revocations, lease);
        rpo = new Rpo(bounds.rpoBytes());
        outages = new OutageWithinRto(observed.faults(), findings, bounds, usual);
        losses = new LossWithinRpo(observed, exemptions, revocations, findings, rpo);
        stalls = new SlowIsNotDead(observed, findings);
        decisions = new DecisionsAreReproducible(observed, findings);
        var fromOutside = Stream.of(
                new NoWriteOnAnOldTimeline(observed, exemptions, findings, rpo),
                outages,
                new ConvergesAfterHealing(observed, findings),
                new NoFlapping(observed, findings),
                stalls,
                new NoFailoverWithoutAFault(observed, findings, bounds.rto()),
                new NoEndlessRetries(observed.forks(), findings),
                new NoOperationStuck(observed, findings));
        all = disks == null
                ? fromOutside.toArray(Checker[]::new)
                : Stream.concat(fromOutside, omniscient(bounds, disks, exemptions))
                        .filter(checker -> !agentsDecide || !readsTheJournal(checker))
                        .toArray(Checker[]::new);
        ofJournal = agentsDecide
                ? List.of(
                        new OneWriterPerSequenceNumber(findings),
                        ReplayIsLiveState.ofJournalOnly(findings, observed.forks()),
                        new DecisionsReachTheJournal(findings))
                : List.of();
        ofWrites = Stream.of(all).filter(Checker::needsWrites).toArray(Checker[]::new);
        ofLocalWrites = Stream.of(ofWrites)
                .filter(checker -> !judgesAvailability(checker))
                .toArray(Checker[]::new);
        ofReports = Stream.of(all).filter(Checker::needsReports).toArray(Checker[]::new);
    }

    /** Those are in {@link #ofJournal} instead. */
    private static boolean readsTheJournal(Checker checker) {
        return checker instanceof OneWriterPerSequenceNumber || checker instanceof ReplayIsLiveState;
    }

    /** A primary that only a client on its own host can write to is not available. */
    private static boolean judgesAvailability(Checker checker) {
        return checker instanceof OutageWithinRto
                || checker instanceof ConvergesAfterHealing
                || checker instanceof EligibleStandbyIsPromoted
                || checker instanceof CommitsGoOnWithoutStandbys;
    }

    /** The checkers that need internal state, which only the simulator has. */
    private Stream<Checker> omniscient(Bounds bounds, Disks disks, DeadlineExemptions exemptions) {
        return Stream.of(
                new LeaseAndEpochMoveForward(observed, extensions, revocations, findings),
                new NoStaleCommandTakesEffect(observed, exemptions, findings),
                new TheBestIsPromoted(observed, findings),
                new MostAdvancedDetachedIsPromoted(observed, findings),
                new DeclaredSettingsApply(observed, findings),
                new OneWriterPerSequenceNumber(findings),
                losses,
                new ReadableCommitsSurvive(observed, disks, rpo, findings),
                new EndOfWalMatchesDisk(findings),
                new RestartsAreRecordedInEtcd(observed, findings),
                new AcknowledgedWritesAreReplicated(observed, disks, rpo, findings),
                new CommitsReachAnotherZone(observed, disks, rpo, findings),
                new ReplayIsLiveState(findings),
                new RecordedTimesAreAccurate(observed, findings),
                new OldPrimaryIsFenced(observed, findings),
                new EtcdEvidenceIsCurrent(observed, findings),
                new CandidatesHaveTime(observed, disks, findings),
                new BriefDisconnectsAreTolerated(observed, findings),
                new OrchestratorsReconnect(observed, findings),
                new StuckFailoversAbort(observed, findings, bounds.rto()),
                new StuckSwitchoversAbort(observed, findings, bounds.rto()),
                new EligibleStandbyIsPromoted(observed, findings, bounds.rto()),
                new CommitsGoOnWithoutStandbys(observed, findings, bounds.rto()),
                new StandbyClustersFollow(observed, findings, bounds.rto()),
                new HealthyAndIdleInTheEnd(observed, findings),
                new WalIsKept(observed, findings),
                new FullDiskCausesSwitchover(observed, findings),
                new CommandsAreCarriedOut(observed, findings),
                new FormerStandbySetsAreDropped(observed, findings),
                new StandbysHoldNoCommits(observed, findings),
                new SynchronousSetsAreInherited(findings),
                new LeaderKeyIsReleased(observed, findings, bounds.rto()),
                new HealthIsRecorded(observed, findings, bounds.rto()),
                new SilenceIsNoticed(observed, findings),
                new InactionIsExplained(observed, findings),
                new EventsAreAccurate(observed, findings),
                new ClonesAreTheLastResort(observed, findings),
                new PromotionsShareNoTimeline(findings),
                new AgentsAreRestarted(observed, findings),
                new KillsHaveCauses(observed, findings),
                new OnlyMembersAct(observed, findings),
                new FreezesEnd(observed, findings, bounds.rto()),
                new IsolatedPrimariesFreeze(observed, extensions.waivers(), findings, bounds.rto()),
                new PostmastersOutliveOurFaults(observed, findings, bounds.rto()),
                new WritableOnlyUntilDeadline(observed, exemptions, extensions, revocations, findings),
                new DemotionIsFinal(observed, findings),
                new MembersAcknowledgeFailsafe(observed, findings, bounds.rto()),
                new NoCandidateWithoutEtcd(observed, findings),
                new PersistBeforeAnswer(observed, findings),
                new DetachedStandbysStayDetached(observed, disks, rpo, findings),
                new KeyBeforePromotion(observed, exemptions, extensions, findings),
                new DataIsNeverDeletedUnreplaced(observed, findings),
                new NoCrashes(findings),
                decisions);
    }

    /**
     * One checker for each {@link Invariant}.
     *
     * @param bounds declared for the cluster under test
     * @param disks queried between events during the trial
     * @param usual whether settings and latencies are the defaults, for which each fault's outage is known
     * @param sink receives every violation, at the latest when the trial ends
     */
    public static Checkers all(Bounds bounds, Disks disks, boolean usual, Consumer<Violation> sink) {
        return new Checkers(bounds, disks, usual, false, sink);
    }

    /** As {@link #all}, for a trial in which agents decide while no orchestrator does. */
    public static Checkers whereAgentsDecide(Bounds bounds, Disks disks, Consumer<Violation> sink) {
        return new Checkers(bounds, disks, false, true, sink);
    }

    /**
     * The checkers that need only client results and the journal, which is all that a real cluster shows.
     *
     * @param bounds declared for the cluster under test
     * @param sink receives every violation, at the latest when the trial ends
     */
    public static Checkers fromOutside(Bounds bounds, Consumer<Violation> sink) {
        return new Checkers(bounds, null, false, false, sink);
    }

    /** The checkers of safety for one cluster of a trial of two sites or of a careless operator. Such a trial judges progress itself. */
    public static Checkers ofSafety(Bounds bounds, Disks disks, Consumer<Violation> sink) {
        var checkers = whereAgentsDecide(bounds, disks, sink);
        checkers.expectOperations(disks, false);
        checkers.all = onlySafety(checkers.all);
        checkers.ofWrites = onlySafety(checkers.ofWrites);
        checkers.ofLocalWrites = onlySafety(checkers.ofLocalWrites);
        checkers.ofReports = onlySafety(checkers.ofReports);
        checkers.ofJournal = List.of(new OneWriterPerSequenceNumber(checkers.findings));
        return checkers;
    }

    private static Checker[] onlySafety(Checker[] checkers) {
        return Stream.of(checkers)
                .filter(checker -> OF_SAFETY.contains(checker.getClass()))
                .toArray(Checker[]::new);
    }

    /** The trial has stalls and no failure: every change of primary and every killed process is a violation. Call it before the trial begins. */
    public void allowNoFailover() {
        stalls.enable();
    }

    /** The trial has faults of storage, so every acknowledged write is tracked. Call it before the trial begins. */
    public void expectStorageFaults() {
        for (var checker : all) {
            if (checker instanceof ReadableCommitsSurvive commits) {
                commits.enable();
            }
        }
    }

    /** The events come from the product, so each decision has to record its inputs. Call it before the trial begins. */
    public void requireRecordedInputs() {
        decisions.requireInputs();
    }

    /** What was counted after {@link #allowNoFailover}; empty without that call. */
    public Optional<Disruptions> disruptions() {
        return stalls.disruptions();
    }

    /** Loads the journal from before the trial, without checking it. */
    public void preload(List<EventPersisted> earlier) {
        earlier.forEach(event -> observed.on(0, event));
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (ended) {
            return;
        }
        for (var i = 0; i < ofJournal.size(); i++) {
            ofJournal.get(i).on(atNanos, traceEvent);
        }
        if (!ofJournal.isEmpty()) {
            var wasOpen = observed.forks().isOpen();
            observed.forks().on(traceEvent);
            if (observed.forks().isOpen() && !wasOpen) {
                findings.exempted(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO, Exemption.JOURNAL_FORKED.reason());
            }
        }
        inOrder.on(atNanos, traceEvent);
        if (!ofJournal.isEmpty()) {
            observed.followJournal(traceEvent);
        }
    }

    private void judge(long atNanos, TraceEvent traceEvent) {
        nowNanos = atNanos;
        if (traceEvent instanceof WriteAcknowledged write) {
            tell(write.local() ? ofLocalWrites : ofWrites, atNanos, traceEvent);
            return;
        }
        if (traceEvent instanceof WriteFailed || traceEvent instanceof WriteUnknown) {
            return;
        }
        if (traceEvent instanceof Heard) {
            tell(ofReports, atNanos, traceEvent);
            observed.on(atNanos, traceEvent);
            return;
        }
        extensions.on(atNanos, traceEvent);
        rpo.on(traceEvent);
        revocations.on(atNanos, traceEvent);
        tell(all, atNanos, traceEvent);
        observed.on(atNanos, traceEvent);
        if (traceEvent instanceof BecameWritable became) {
            losses.after(atNanos, became);
        }
    }

    private static void tell(Checker[] checkers, long atNanos, TraceEvent traceEvent) {
        for (var checker : checkers) {
            checker.on(atNanos, traceEvent);
        }
    }

    /** Ends the trial at the time of its last event. */
    public void end(FinalState finalState) {
        for (var checker : all) {
            checker.end(nowNanos, finalState);
        }
        ofJournal.forEach(checker -> checker.end(nowNanos, finalState));
        ended = true;
    }

    /** The outages that clients saw; complete once the trial has ended. */
    public List<Outage> outages() {
        return outages.outages();
    }

    /** What clients lost; known once the trial has ended. */
    public List<Loss> losses() {
        return consent.map(NoLossWithoutConsent::losses).orElseGet(losses::losses);
    }

    /** How often each exemption was used, by invariant number and reason. */
    public SortedMap<String, Integer> exempted() {
        return findings.exempted();
    }

    /**
     * The trial is one of operations. {@link LossWithinRpo} follows timeline numbers, which an upgrade starts again, so another checker takes its place.
     * Call it before the trial begins.
     */
    public void expectOperations(Disks disks, boolean underPatroni) {
        var commits = new NoLossWithoutConsent(observed, disks, rpo, findings);
        consent = Optional.of(commits);
        for (var checkers : List.of(all, ofWrites, ofLocalWrites)) {
            checkers[List.of(checkers).indexOf(losses)] = commits;
        }
        all = Stream.concat(Stream.of(all), Stream.of(new OnePrimaryAtATime(observed, revocations, findings)))
                .toArray(Checker[]::new);
        if (underPatroni) {
            observed.beginUnderPatroni();
        }
    }

    /** Counts an exemption that was found outside of the checkers. */
    public void exempt(Invariant invariant, Exemption exemption) {
        findings.exempted(invariant, exemption.reason());
    }
}
