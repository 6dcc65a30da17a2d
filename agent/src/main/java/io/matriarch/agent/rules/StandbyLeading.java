package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the server the standby leader: it holds the leader key, so that the other members follow it, and streams from
 * the external primary. It never accepts writes; that takes another assignment, of a later epoch.
 */
public final class StandbyLeading {

    /** The name of the external primary in messages. No instance can have it. */
    private static final String NAME = "upstream";

    private static final int QUICK_CHECKS = 10;
    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration LATER = Duration.ofSeconds(10);

    private StandbyLeading() {}

    public static Upstream server(UpstreamSpec outside) {
        return new Upstream(NAME, outside.address(), outside.port());
    }

    /** Whether this instance is assigned as standby leader. */
    static boolean isAssigned(StepContext step) {
        return step.persisted
                .assignment()
                .filter(goal -> goal instanceof Lead lead && lead.upstream().isPresent())
                .isPresent();
    }

    static void pursue(StepContext step, Lead goal) {
        if (step.server.isUp() && step.server.mayWrite()) {
            step.begin(step.stop());
            return;
        }
        if (goal.mayInitialize() && hasDataOfItsOwn(step)) {
            step.blockedBy("the data directory is that of a primary; a standby cluster needs an empty one");
            return;
        }
        var held = LeaseRules.isHeldFor(step, goal);
        // It may have been replaced while it was down, and its cluster promoted. It must not get the upstream's later
        // WAL then.
        if (!held && !step.server.isUp() && !LeaseRules.lacksKeyUnrefused(step)) {
            AgentDecider.inspectStopped(step);
            return;
        }
        var refusal = step.obstacle();
        var upstream = AgentDecider.upstream(step);
        var role = SiteLink.record(step.persisted, step.config).role();
        if (role == SiteRole.FENCED && awaitsFencedConfiguration(step)) {
            step.blockedBy("waiting for the configuration of a fenced site");
        } else if (role == SiteRole.FENCED) {
            // If it streamed, members with more WAL would be rewound to it.
            runAlone(step, "this site is fenced until `matriarch site rejoin`");
        } else if (upstream.isEmpty()) {
            runAlone(step, "the other site has no reachable primary");
        } else if (keepsWal(step, goal)) {
            followWithoutLoss(step, upstream.get());
        } else {
            Following.pursue(step, goal.system(), true, upstream.get());
        }
        if (upstream.isPresent() && Following.isStreamingFrom(step, upstream.get())) {
            SyncStandbyRules.prepareForSiteSwitch(step);
        }
        if (!held && step.obstacle().isEmpty()) {
            refusal.ifPresent(step::blockedBy);
        }
    }

    /** The configuration may bring a {@code site rejoin} before the assignment says which WAL that has discarded. */
    static boolean keepsWal(StepContext step, Lead goal) {
        return SiteLink.record(step.persisted, step.config).role().keepsWal()
                || goal.site().filter(site -> site.role().keepsWal()).isPresent();
    }

    /** The first start as a fenced site ends the transactions that a crash has left open, and goes by the configuration. */
    private static boolean awaitsFencedConfiguration(StepContext step) {
        return !step.server.isUp()
                && SiteRecord.of(step.config.settings()).role() != SiteRole.FENCED
                && step.channels.stream().anyMatch(channel -> channel != Input.DECIDER_CHANNEL);
    }

    private static void runAlone(StepContext step, String why) {
        step.blockedBy(why);
        if (!step.server.isUp()
                && AgentDecider.inspectStopped(step)
                && step.server.data().isPresent()
                && step.mayTry()) {
            step.begin(new ServerWork.StartAlone());
        }
    }

    /**
     * The server may have the only copy of some commits, so it streams if it needs no repair, and is otherwise left as
     * it is.
     */
    private static void followWithoutLoss(StepContext step, Upstream upstream) {
        var fit = step.rejoin.compatibility().orElseGet(Fit.Untold::new);
        var follows = step.server.following().equals(Optional.of(upstream));
        if (!step.server.isUp()) {
            runAlone(step, "starting as a standby");
        } else if (ServerErrors.needRestart(step.server.lastPoll())) {
            step.begin(step.stop());
        } else if (step.work.background().isEmpty() && !(follows && Following.isStreamingFrom(step, upstream))) {
            if (!follows && (fit instanceof Fit.CanStream || fit instanceof Fit.InArchive) && step.mayTry()) {
                step.begin(new ServerWork.Follow(
                        fit instanceof Fit.InArchive ? upstream.after(CatchUp.RESTORE_FROM_ARCHIVE) : upstream));
            } else if (RejoinProgress.beginCheck(step, step.rejoin.checks() < QUICK_CHECKS ? SOON : LATER)) {
                step.begin(new ServerWork.CheckFit(upstream));
            }
        }
        if (fit instanceof Fit.Diverged || fit instanceof Fit.OtherFork || fit instanceof Fit.WalRemoved) {
            step.blockedBy(
                    "it cannot stream from the other site with its present data; `matriarch site rejoin` rewinds or clones it");
        }
    }

    /** Following the upstream would discard the data that this cluster had before it was declared a standby cluster. */
    private static boolean hasDataOfItsOwn(StepContext step) {
        return step.server
                .data()
                .filter(data -> !data.standby())
                .map(DataDirectory.Present::system)
                .isPresent();
    }
}
