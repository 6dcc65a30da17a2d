package io.matriarch.simulator.invariant;

import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.DecisionOrder;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.Heard;
import io.matriarch.simulator.history.Happening.WriteAcknowledged;
import io.matriarch.simulator.history.Happening.WriteFailed;
import io.matriarch.simulator.history.Happening.WriteUnknown;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.invariant.internal.failover.CandidatesHaveTime;
import io.matriarch.simulator.invariant.internal.failover.FailoversAreGivenUp;
import io.matriarch.simulator.invariant.internal.failover.NoFailoverWithoutAFault;
import io.matriarch.simulator.invariant.internal.failover.NoFlapping;
import io.matriarch.simulator.invariant.internal.failover.OldLeaderIsGone;
import io.matriarch.simulator.invariant.internal.failover.OutageWithinRto;
import io.matriarch.simulator.invariant.internal.failover.PromotionsShareNoTimeline;
import io.matriarch.simulator.invariant.internal.failover.ShortBreaksAreNoLoss;
import io.matriarch.simulator.invariant.internal.failover.SilenceIsNoticed;
import io.matriarch.simulator.invariant.internal.failover.SlowIsNotDead;
import io.matriarch.simulator.invariant.internal.failover.SwitchoversAreGivenUp;
import io.matriarch.simulator.invariant.internal.failover.TheBestIsPromoted;
import io.matriarch.simulator.invariant.internal.failover.TheMostAdvancedOfThePledgedLeads;
import io.matriarch.simulator.invariant.internal.failover.WhoCanLeadLeads;
import io.matriarch.simulator.invariant.internal.journal.ChangesAreTimedRight;
import io.matriarch.simulator.invariant.internal.journal.DecisionsAreReproducible;
import io.matriarch.simulator.invariant.internal.journal.DecisionsReachTheJournal;
import io.matriarch.simulator.invariant.internal.journal.EtcdIsQuotedRight;
import io.matriarch.simulator.invariant.internal.journal.EventsSayWhatIsSo;
import io.matriarch.simulator.invariant.internal.journal.OneWriterPerSequenceNumber;
import io.matriarch.simulator.invariant.internal.journal.ReplayIsLiveState;
import io.matriarch.simulator.invariant.internal.lease.FreezesEnd;
import io.matriarch.simulator.invariant.internal.lease.GivingWayIsForGood;
import io.matriarch.simulator.invariant.internal.lease.IsolatedPrimariesFreeze;
import io.matriarch.simulator.invariant.internal.lease.KeyBeforePromotion;
import io.matriarch.simulator.invariant.internal.lease.KeysAreGivenBack;
import io.matriarch.simulator.invariant.internal.lease.KillsHaveCauses;
import io.matriarch.simulator.invariant.internal.lease.LeaseAndEpochMoveForward;
import io.matriarch.simulator.invariant.internal.lease.MembersPromise;
import io.matriarch.simulator.invariant.internal.lease.NoStaleCommandTakesEffect;
import io.matriarch.simulator.invariant.internal.lease.NoWriteOnAnOldTimeline;
import io.matriarch.simulator.invariant.internal.lease.NobodyIsChosenWithoutEtcd;
import io.matriarch.simulator.invariant.internal.lease.OnePrimaryAtATime;
import io.matriarch.simulator.invariant.internal.lease.OnlyMembersAct;
import io.matriarch.simulator.invariant.internal.lease.PledgeBeforeAnswer;
import io.matriarch.simulator.invariant.internal.lease.PostmastersOutliveOurFaults;
import io.matriarch.simulator.invariant.internal.lease.RestartsAreAffirmed;
import io.matriarch.simulator.invariant.internal.lease.WritableOnlyUnderAuthority;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Revocations;
import io.matriarch.simulator.invariant.internal.scene.Rpo;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import io.matriarch.simulator.invariant.internal.scene.Vouches;
import io.matriarch.simulator.invariant.internal.scene.Windows;
import io.matriarch.simulator.invariant.internal.sync.CommitsGoOnWithoutStandbys;
import io.matriarch.simulator.invariant.internal.sync.CommitsReachAnotherZone;
import io.matriarch.simulator.invariant.internal.sync.DebtsAreInherited;
import io.matriarch.simulator.invariant.internal.sync.PledgedTakeNothing;
import io.matriarch.simulator.invariant.internal.sync.StandbySetsAreLeftBehind;
import io.matriarch.simulator.invariant.internal.sync.StandbysHoldNoCommits;
import io.matriarch.simulator.invariant.internal.sync.WhatIsAcknowledgedIsHeld;
import io.matriarch.simulator.invariant.internal.wal.CopiesAreTheLastResort;
import io.matriarch.simulator.invariant.internal.wal.DataIsNeverDeletedUnreplaced;
import io.matriarch.simulator.invariant.internal.wal.EndOfWalIsWhatWasFound;
import io.matriarch.simulator.invariant.internal.wal.LossWithinRpo;
import io.matriarch.simulator.invariant.internal.wal.NoLossWithoutConsent;
import io.matriarch.simulator.invariant.internal.wal.ReadableCommitsSurvive;
import io.matriarch.simulator.invariant.internal.wal.WalIsKept;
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
            TheMostAdvancedOfThePledgedLeads.class,
            NoLossWithoutConsent.class,
            WhatIsAcknowledgedIsHeld.class,
            EndOfWalIsWhatWasFound.class,
            RestartsAreAffirmed.class,
            DebtsAreInherited.class,
            DecisionsAreReproducible.class,
            OldLeaderIsGone.class,
            NobodyIsChosenWithoutEtcd.class,
            WritableOnlyUnderAuthority.class,
            GivingWayIsForGood.class,
            PledgeBeforeAnswer.class,
            PledgedTakeNothing.class,
            KeyBeforePromotion.class,
            DataIsNeverDeletedUnreplaced.class,
            NothingBreaks.class);

    private final Scene scene = new Scene();
    private final Vouches vouches;
    private final Rpo rpo;
    private final Revocations revocations;
    private final Verdicts verdicts;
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
        verdicts = new Verdicts(sink);
        var lease = Terms.of(bounds).lease();
        vouches = new Vouches(scene, lease.ttl());
        revocations = new Revocations(scene, vouches);
        var windows = new Windows(scene, revocations, lease);
        rpo = new Rpo(bounds.rpoBytes());
        outages = new OutageWithinRto(scene.troubles(), verdicts, bounds, usual);
        losses = new LossWithinRpo(scene, windows, revocations, verdicts, rpo);
        stalls = new SlowIsNotDead(scene, verdicts);
        decisions = new DecisionsAreReproducible(scene, verdicts);
        var fromOutside = Stream.of(
                new NoWriteOnAnOldTimeline(scene, windows, verdicts, rpo),
                outages,
                new ConvergesAfterHealing(scene, verdicts),
                new NoFlapping(scene, verdicts),
                stalls,
                new NoFailoverWithoutAFault(scene, verdicts, bounds.rto()),
                new NothingOverAndOver(scene.forks(), verdicts),
                new NoOperationStuck(scene, verdicts));
        all = disks == null
                ? fromOutside.toArray(Checker[]::new)
                : Stream.concat(fromOutside, omniscient(bounds, disks, windows))
                        .filter(checker -> !agentsDecide || !readsTheJournal(checker))
                        .toArray(Checker[]::new);
        ofJournal = agentsDecide
                ? List.of(
                        new OneWriterPerSequenceNumber(verdicts),
                        ReplayIsLiveState.ofJournalOnly(verdicts, scene.forks()),
                        new DecisionsReachTheJournal(verdicts))
                : List.of();
        ofWrites = Stream.of(all).filter(Checker::hearsWrites).toArray(Checker[]::new);
        ofLocalWrites = Stream.of(ofWrites)
                .filter(checker -> !judgesAvailability(checker))
                .toArray(Checker[]::new);
        ofReports = Stream.of(all).filter(Checker::hearsReports).toArray(Checker[]::new);
    }

    /** Those are in {@link #ofJournal} instead. */
    private static boolean readsTheJournal(Checker checker) {
        return checker instanceof OneWriterPerSequenceNumber || checker instanceof ReplayIsLiveState;
    }

    /** A primary that only a client on its own host can write to is not available. */
    private static boolean judgesAvailability(Checker checker) {
        return checker instanceof OutageWithinRto
                || checker instanceof ConvergesAfterHealing
                || checker instanceof WhoCanLeadLeads
                || checker instanceof CommitsGoOnWithoutStandbys;
    }

    /** The checkers that need internal state, which only the simulator has. */
    private Stream<Checker> omniscient(Bounds bounds, Disks disks, Windows windows) {
        return Stream.of(
                new LeaseAndEpochMoveForward(scene, vouches, revocations, verdicts),
                new NoStaleCommandTakesEffect(scene, windows, verdicts),
                new TheBestIsPromoted(scene, verdicts),
                new TheMostAdvancedOfThePledgedLeads(scene, verdicts),
                new DeclarationsAreHeeded(scene, verdicts),
                new OneWriterPerSequenceNumber(verdicts),
                losses,
                new ReadableCommitsSurvive(scene, disks, rpo, verdicts),
                new EndOfWalIsWhatWasFound(verdicts),
                new RestartsAreAffirmed(scene, verdicts),
                new WhatIsAcknowledgedIsHeld(scene, disks, rpo, verdicts),
                new CommitsReachAnotherZone(scene, disks, rpo, verdicts),
                new ReplayIsLiveState(verdicts),
                new ChangesAreTimedRight(scene, verdicts),
                new OldLeaderIsGone(scene, verdicts),
                new EtcdIsQuotedRight(scene, verdicts),
                new CandidatesHaveTime(scene, disks, verdicts),
                new ShortBreaksAreNoLoss(scene, verdicts),
                new OrchestratorsTakeUp(scene, verdicts),
                new FailoversAreGivenUp(scene, verdicts, bounds.rto()),
                new SwitchoversAreGivenUp(scene, verdicts, bounds.rto()),
                new WhoCanLeadLeads(scene, verdicts, bounds.rto()),
                new CommitsGoOnWithoutStandbys(scene, verdicts, bounds.rto()),
                new StandbyClustersFollow(scene, verdicts, bounds.rto()),
                new AllIsWellInTheEnd(scene, verdicts),
                new WalIsKept(scene, verdicts),
                new RoomIsSought(scene, verdicts),
                new OrdersAreCarriedOut(scene, verdicts),
                new StandbySetsAreLeftBehind(scene, verdicts),
                new StandbysHoldNoCommits(scene, verdicts),
                new DebtsAreInherited(verdicts),
                new KeysAreGivenBack(scene, verdicts, bounds.rto()),
                new SufferingIsTold(scene, verdicts, bounds.rto()),
                new SilenceIsNoticed(scene, verdicts),
                new InactionIsExplained(scene, verdicts),
                new EventsSayWhatIsSo(scene, verdicts),
                new CopiesAreTheLastResort(scene, verdicts),
                new PromotionsShareNoTimeline(verdicts),
                new AgentsAreNeverMissing(scene, verdicts),
                new KillsHaveCauses(scene, verdicts),
                new OnlyMembersAct(scene, verdicts),
                new FreezesEnd(scene, verdicts, bounds.rto()),
                new IsolatedPrimariesFreeze(scene, vouches.waivers(), verdicts, bounds.rto()),
                new PostmastersOutliveOurFaults(scene, verdicts, bounds.rto()),
                new WritableOnlyUnderAuthority(scene, windows, vouches, revocations, verdicts),
                new GivingWayIsForGood(scene, verdicts),
                new MembersPromise(scene, verdicts, bounds.rto()),
                new NobodyIsChosenWithoutEtcd(scene, verdicts),
                new PledgeBeforeAnswer(scene, verdicts),
                new PledgedTakeNothing(scene, disks, rpo, verdicts),
                new KeyBeforePromotion(scene, windows, vouches, verdicts),
                new DataIsNeverDeletedUnreplaced(scene, verdicts),
                new NothingBreaks(verdicts),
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
        checkers.ofJournal = List.of(new OneWriterPerSequenceNumber(checkers.verdicts));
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
    public void distrustDisks() {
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
    public void recall(List<EventPersisted> earlier) {
        earlier.forEach(event -> scene.on(0, event));
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (ended) {
            return;
        }
        for (var i = 0; i < ofJournal.size(); i++) {
            ofJournal.get(i).on(atNanos, happening);
        }
        if (!ofJournal.isEmpty()) {
            var wasOpen = scene.forks().isOpen();
            scene.forks().on(happening);
            if (scene.forks().isOpen() && !wasOpen) {
                verdicts.excused(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO, Exemption.TWO_ACCOUNTS.reason());
            }
        }
        inOrder.on(atNanos, happening);
        if (!ofJournal.isEmpty()) {
            scene.followJournal(happening);
        }
    }

    private void judge(long atNanos, Happening happening) {
        nowNanos = atNanos;
        if (happening instanceof WriteAcknowledged write) {
            tell(write.local() ? ofLocalWrites : ofWrites, atNanos, happening);
            return;
        }
        if (happening instanceof WriteFailed || happening instanceof WriteUnknown) {
            return;
        }
        if (happening instanceof Heard) {
            tell(ofReports, atNanos, happening);
            scene.on(atNanos, happening);
            return;
        }
        vouches.on(atNanos, happening);
        rpo.on(happening);
        revocations.on(atNanos, happening);
        tell(all, atNanos, happening);
        scene.on(atNanos, happening);
        if (happening instanceof BecameWritable became) {
            losses.after(atNanos, became);
        }
    }

    private static void tell(Checker[] checkers, long atNanos, Happening happening) {
        for (var checker : checkers) {
            checker.on(atNanos, happening);
        }
    }

    /** Ends the trial at the time of its last event. */
    public void end(Truth truth) {
        for (var checker : all) {
            checker.end(nowNanos, truth);
        }
        ofJournal.forEach(checker -> checker.end(nowNanos, truth));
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
    public SortedMap<String, Integer> excused() {
        return verdicts.excused();
    }

    /**
     * The trial is one of operations. {@link LossWithinRpo} follows timeline numbers, which an upgrade starts again, so another checker takes its place.
     * Call it before the trial begins.
     */
    public void expectOperations(Disks disks, boolean underPatroni) {
        var commits = new NoLossWithoutConsent(scene, disks, rpo, verdicts);
        consent = Optional.of(commits);
        for (var checkers : List.of(all, ofWrites, ofLocalWrites)) {
            checkers[List.of(checkers).indexOf(losses)] = commits;
        }
        all = Stream.concat(Stream.of(all), Stream.of(new OnePrimaryAtATime(scene, revocations, verdicts)))
                .toArray(Checker[]::new);
        if (underPatroni) {
            scene.beginUnderPatroni();
        }
    }

    /** Counts an exemption that was found outside of the checkers. */
    public void excuse(Invariant invariant, Exemption exemption) {
        verdicts.excused(invariant, exemption.reason());
    }
}
