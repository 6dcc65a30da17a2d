package io.matriarch.simulator.trial;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.runtime.EndlessException;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A trial of two sites: an operator goes through the plan's commands, one round each, and the pair has to settle after every round. */
final class SiteTrial {
    /** Counted from the end of the last fault. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final List<Phase> SWITCH = List.of(
            Phase.CHECKPOINT,
            Phase.STOPPING,
            Phase.DEMOTED,
            Phase.CATCHING_UP,
            Phase.PROMOTING,
            Phase.FOLLOWING,
            Phase.REJOINING);
    private static final List<Phase> UNTIL_PROMOTION = SWITCH.subList(0, SWITCH.indexOf(Phase.FOLLOWING));

    /** Ends a trial whose violation is recorded. */
    private static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final AkkaRuntime runtime;
    private final FaultPlan plan;
    private final RandomSource randomSource;
    private final TwoSites sites;
    private final SiteInvariants invariants;
    private final Coverage coverage = new Coverage();
    private final List<Outage> outages = new ArrayList<>();
    private final boolean oneInstallation;
    private SiteFaults faults;

    SiteTrial(
            AkkaRuntime runtime,
            TrialSettings settings,
            FaultPlan plan,
            long seed,
            History.Precision precision,
            History.Listener... extra) {
        this.runtime = runtime;
        this.plan = plan;
        randomSource = new RandomSource(seed);
        sites = new TwoSites(runtime, settings, plan, randomSource, new History(runtime.time(), precision));
        List.of(extra).forEach(sites.history::listen);
        sites.both.forEach(site -> site.history.listen(coverage));
        invariants = new SiteInvariants(sites);
        faults = new SiteFaults(sites, randomSource.of("before the rounds"));
        oneInstallation = coin()
                || plan.commands().contains(OperatorCommand.SITE_SWITCHOVER)
                || plan.commands().contains(OperatorCommand.SITE_ABORT);
    }

    TrialResult run(Consumer<World> beforeRun) {
        sites.both.forEach(beforeRun);
        try {
            build();
            var commands = plan.commands();
            for (var i = 0; i < commands.size(); i++) {
                faults = new SiteFaults(
                        sites, randomSource.of("round " + plan.faults().get(i).at()));
                round(commands.get(i));
            }
        } catch (Failed recorded) {
            sites.note(sites.describe());
        } catch (EndlessException endless) {
            invariants.violated(Invariant.NO_FLAPPING, "livelock: " + endless.getMessage());
        }
        sites.end();
        return new TrialResult(
                randomSource.seed(),
                plan,
                invariants.violations,
                outages,
                sites.losses(),
                sites.history.digest(),
                sites.history.length(),
                now(),
                sites.counts(coverage));
    }

    private void build() {
        if (oneInstallation) {
            sites.connectCouriers();
        }
        for (var site : sites.both) {
            site.orchestrators.start();
            insist(site, new ClusterCommand.Apply(site.spec));
            await("the cluster has a leader", () -> site.state().leader().isPresent());
        }
        sites.both.forEach(site -> site.clients.start());
        perhapsFailOver(settle());
    }

    private void round(OperatorCommand command) {
        var from = settle();
        var began = now();
        var clones = count("work Clone");
        sites.note("%s; %s".formatted(command.word(), sites.describe()));
        invariants.takeLongestGap();
        if (command == OperatorCommand.SITE_DISASTER) {
            disaster(from);
        } else if (command == OperatorCommand.SITE_TOKEN || command == OperatorCommand.SITE_REFUSAL) {
            byHand(from, command == OperatorCommand.SITE_REFUSAL);
        } else {
            switchover(from, command == OperatorCommand.SITE_ABORT);
        }
        var writable = settle();
        var gap = invariants.takeLongestGap();
        outages.add(new Outage(
                FaultKind.COMMAND.word(),
                began,
                gap,
                Duration.ZERO,
                Duration.ZERO,
                gap,
                Duration.ZERO,
                Optional.of(command.word() + (faults.haveStruck() ? " with faults" : " without faults"))));
        if (!faults.haveStruck()) {
            require(
                    count("work Clone") == clones,
                    Invariant.CONVERGES_AFTER_HEALING,
                    "a member was cloned without a fault");
            require(
                    writable != from
                            || (command != OperatorCommand.SITE_SWITCHOVER && command != OperatorCommand.SITE_TOKEN),
                    Invariant.NO_OPERATION_STUCK,
                    "the switch was aborted without a fault");
        }
        faults.heal();
        settle();
        invariants.rejoined();
        sites.both.forEach(site -> insist(site, new ClusterCommand.Apply(site.spec)));
        perhapsFailOver(writable);
        require(
                count("event ClusterReconfigured") == 0,
                Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO,
                "an unchanged inventory has changed the settings");
    }

    private void perhapsFailOver(World writable) {
        if (oneInFour()) {
            faults.failOver(faults.oneOf(sites.both));
        }
        require(settle() == writable, Invariant.ONE_WRITABLE_SITE, "the direction has changed without a site command");
    }

    private void switchover(World from, boolean aborted) {
        if (aborted) {
            // An undisturbed token is used within milliseconds, too soon for most aborts.
            faults.upon(List.of(Phase.STOPPING, Phase.DEMOTED), faults::breakLink);
            faults.upon(
                    UNTIL_PROMOTION,
                    () -> faults.oneOf(List.of(from, from, sites.other(from)))
                            .orchestrators
                            .execute(abort(false), _ -> {}));
        }
        faults.draw(aborted ? List.of(Phase.values()) : SWITCH);
        demote(from, true);
    }

    private void demote(World from, boolean coordinated) {
        insist(sites.other(from), site(new SiteRequest.Check(false)));
        if (oneInFour()) {
            faults.breakLink();
            pass(POLL_INTERVAL);
        }
        var before = count("event SiteSwitchAdvanced");
        repeat(
                from,
                site(new SiteRequest.Demote(coordinated, false)),
                () -> count("event SiteSwitchAdvanced") > before);
    }

    /** Of {@code site demote}; empty if that was aborted. */
    private Optional<SiteToken> token(World from) {
        demote(from, false);
        await(
                "the token is issued",
                () -> from.state().siteSwitch().isEmpty()
                        || TwoSites.record(from).token().isPresent());
        return TwoSites.record(from).token();
    }

    private void byHand(World from, boolean refused) {
        var to = sites.other(from);
        faults.draw(refused ? UNTIL_PROMOTION : SWITCH);
        token(from).ifPresent(token -> {
            var promote = site(new SiteRequest.Promote(Optional.of(token), SiteRequest.Force.NEVER));
            var refuse = site(new SiteRequest.Refuse(token));
            pass(Duration.ofSeconds(faults.oneOf(List.of(0, 1, 5))));
            insist(to, refused ? refuse : promote);
            await("the token is spent", () -> TwoSites.record(to).generation() >= token.generation());
            require(
                    !accepts(to, refused ? promote : refuse),
                    Invariant.ONE_WRITABLE_SITE,
                    "a token was both used and refused");
        });
    }

    /** The writable site is lost; or either, in the middle of a switch; or the one that has used a token unseen. */
    private void disaster(World from) {
        if (coin()) {
            recover(from, faults.lose(from));
        } else if (oneInstallation) {
            var lost = faults.oneOf(sites.both);
            var back = new ArrayList<Runnable>();
            faults.upon(SWITCH, () -> back.add(faults.lose(lost)));
            demote(from, true);
            await(
                    "the site is lost, or the switch is aborted first",
                    () -> !back.isEmpty()
                            || (!faults.areBusy() && sites.settled().isPresent()));
            back.forEach(end -> recover(lost, end));
        } else {
            token(from).ifPresent(token -> {
                var back = sites.partition();
                insist(sites.other(from), site(new SiteRequest.Promote(Optional.of(token), SiteRequest.Force.NEVER)));
                recover(sites.other(from), back);
            });
        }
    }

    private void recover(World lost, Runnable back) {
        var left = sites.other(lost);
        if (coin()) {
            faults.failOver(left);
        }
        pass(Duration.ofSeconds(faults.oneOf(List.of(5, 15, 40))));
        sites.note("the operator gives up " + lost.spec.name());
        invariants.giveUp(lost);
        faults.draw(List.of(Phase.PROMOTING, Phase.REJOINING));
        if (isUndecided(left) && coin()) {
            repeat(left, abort(true), () -> !isUndecided(left));
            await("the abort ends", () -> left.state().siteSwitch().isEmpty());
        }
        repeat(
                left,
                site(new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.WITHOUT_PRIMARY)),
                () -> TwoSites.primary(left).isPresent()
                        && left.state().siteSwitch().isEmpty());
        pass(Duration.ofSeconds(1));
        back.run();
        await("the lost site stands down", () -> TwoSites.record(lost).role() != SiteRole.WRITABLE);
        pass(Duration.ofSeconds(faults.oneOf(List.of(0, 10))));
        repeat(lost, site(new SiteRequest.Rejoin()), () -> sites.settled().isPresent());
        require(settle() == left, Invariant.ONE_WRITABLE_SITE, "the site that was given up is the writable one");
    }

    private static boolean isUndecided(World site) {
        return Stream.of(Phase.DEMOTED, Phase.WITHDRAWING)
                .anyMatch(phase -> site.state().siteSwitchIn(phase).isPresent());
    }

    /** Returns the writable site. */
    private World settle() {
        await("the faults end", () -> !faults.areBusy());
        var since = now();
        await(
                "one site is writable and the other streams",
                () -> !faults.areBusy() && sites.settled().isPresent() && invariants.hasReplicatedSince(since));
        return sites.settled().orElseThrow();
    }

    private boolean accepts(World site, ClusterCommand command) {
        return new SimulatedOperator(runtime, site).answerTo(command) instanceof CommandAnswer.Accepted;
    }

    private void insist(World site, ClusterCommand command) {
        await("%s accepts %s".formatted(site.spec.name(), command.word()), () -> accepts(site, command));
    }

    /** An answer can be lost, so the operator goes by the result. */
    private void repeat(World site, ClusterCommand command, BooleanSupplier done) {
        await("%s takes effect at %s".formatted(command.word(), site.spec.name()), () -> {
            if (!done.getAsBoolean() && !accepts(site, command)) {
                pass(Duration.ofSeconds(1));
            }
            return done.getAsBoolean();
        });
    }

    private void await(String what, BooleanSupplier isSo) {
        var calmSince = now();
        while (!isSo.getAsBoolean()) {
            calmSince = faults.areBusy() ? now() : calmSince;
            if (now() - calmSince > TIMEOUT.toNanos()) {
                invariants.violated(
                        Invariant.NO_OPERATION_STUCK,
                        "timed out waiting until %s: %s".formatted(what, sites.describe()));
            }
            pass(POLL_INTERVAL);
        }
    }

    private void pass(Duration length) {
        if (!invariants.violations.isEmpty()) {
            throw new Failed();
        }
        runtime.runUntil(now() + length.toNanos());
    }

    private void require(boolean holds, Invariant invariant, String otherwise) {
        if (!holds) {
            invariants.violated(invariant, otherwise);
        }
    }

    private static ClusterCommand site(SiteRequest request) {
        return new ClusterCommand.Site(request, false);
    }

    private static ClusterCommand abort(boolean force) {
        return new ClusterCommand.Abort(Optional.of("site-switch"), force);
    }

    private boolean coin() {
        return faults.oneOf(List.of(true, false));
    }

    private boolean oneInFour() {
        return faults.oneOf(List.of(true, false, false, false));
    }

    private int count(String what) {
        return coverage.counts().getOrDefault(what, 0);
    }

    private long now() {
        return sites.time.nowNanos();
    }
}
