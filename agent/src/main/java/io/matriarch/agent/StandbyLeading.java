package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.internal.parameter.StandbyLimits;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.internal.site.SiteRecord;
import io.matriarch.protocol.internal.site.SiteRole;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes the server the standby leader: it holds the leader key, so that the other members follow it, and streams from
 * the external primary. It never accepts writes; that takes another assignment, of a later epoch.
 */
final class StandbyLeading {

    /** The name of the external primary in messages. No instance can have it. */
    private static final String NAME = "upstream";

    private static final int QUICK_CHECKS = 10;
    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration LATER = Duration.ofSeconds(10);

    private StandbyLeading() {}

    static Upstream server(UpstreamSpec outside) {
        return new Upstream(NAME, outside.address(), outside.port());
    }

    /** Whether this instance is assigned as standby leader. */
    static boolean isTo(Turn turn) {
        return turn.pledge
                .assignment()
                .filter(goal -> goal instanceof Lead lead && lead.upstream().isPresent())
                .isPresent();
    }

    static void pursue(Turn turn, Lead goal) {
        if (turn.server.isUp() && turn.server.mayWrite()) {
            turn.serve(turn.stop());
            return;
        }
        if (goal.mayInitialize() && hasDataOfItsOwn(turn)) {
            turn.blockedBy("the data directory is that of a primary; a standby cluster needs an empty one");
            return;
        }
        var held = LeaseKeeping.isHeldFor(turn, goal);
        // It may have been replaced while it was down, and its cluster promoted. It must not get the upstream's later
        // WAL then.
        if (!held && !turn.server.isUp() && !LeaseKeeping.lacksKeyUnrefused(turn)) {
            AgentDecider.describe(turn);
            return;
        }
        var refusal = turn.obstacle();
        var upstream = AgentDecider.upstream(turn);
        var role = SiteLink.record(turn.pledge, turn.config).role();
        if (role == SiteRole.FENCED && awaitsFencedConfiguration(turn)) {
            turn.blockedBy("waiting for the configuration of a fenced site");
        } else if (role == SiteRole.FENCED) {
            // If it streamed, members with more WAL would be rewound to it.
            runAlone(turn, "this site is fenced until `matriarch site rejoin`");
        } else if (upstream.isEmpty()) {
            runAlone(turn, "the other site has no reachable primary");
        } else if (keepsWal(turn, goal)) {
            followWithoutLoss(turn, upstream.get());
        } else {
            Following.pursue(turn, goal.system(), true, upstream.get());
        }
        if (upstream.isPresent() && Following.isStreamingFrom(turn, upstream.get())) {
            Acknowledgements.prepareForSiteSwitch(turn);
        }
        if (!held && turn.obstacle().isEmpty()) {
            refusal.ifPresent(turn::blockedBy);
        }
    }

    /** The configuration may bring a {@code site rejoin} before the assignment says which WAL that has discarded. */
    static boolean keepsWal(Turn turn, Lead goal) {
        return SiteLink.record(turn.pledge, turn.config).role().keepsWal()
                || goal.site().filter(site -> site.role().keepsWal()).isPresent();
    }

    /** The first start as a fenced site ends the transactions that a crash has left open, and goes by the configuration. */
    private static boolean awaitsFencedConfiguration(Turn turn) {
        return !turn.server.isUp()
                && SiteRecord.of(turn.config.settings()).role() != SiteRole.FENCED
                && turn.channels.stream().anyMatch(channel -> channel != Input.DECIDER_CHANNEL);
    }

    private static void runAlone(Turn turn, String why) {
        turn.blockedBy(why);
        if (!turn.server.isUp()
                && AgentDecider.describe(turn)
                && turn.server.data().isPresent()
                && turn.mayTry()) {
            turn.serve(new ServerWork.StartAlone());
        }
    }

    /**
     * The server may have the only copy of some commits, so it streams if it needs no repair, and is otherwise left as
     * it is.
     */
    private static void followWithoutLoss(Turn turn, Upstream upstream) {
        var fit = turn.repair.fit().orElseGet(Fit.Untold::new);
        var follows = turn.server.following().equals(Optional.of(upstream));
        if (!turn.server.isUp()) {
            runAlone(turn, "starting as a standby");
        } else if (ServerErrors.needRestart(turn.server.seen())) {
            turn.serve(turn.stop());
        } else if (turn.duty.side().isEmpty() && !(follows && Following.isStreamingFrom(turn, upstream))) {
            if (!follows && (fit instanceof Fit.CanStream || fit instanceof Fit.InArchive) && turn.mayTry()) {
                turn.serve(new ServerWork.Follow(
                        fit instanceof Fit.InArchive ? upstream.after(CatchUp.RESTORE_FROM_ARCHIVE) : upstream));
            } else if (RepairProgress.beginCheck(turn, turn.repair.checks() < QUICK_CHECKS ? SOON : LATER)) {
                turn.serve(new ServerWork.CheckFit(upstream));
            }
        }
        if (fit instanceof Fit.Diverged || fit instanceof Fit.OtherFork || fit instanceof Fit.WalRemoved) {
            turn.blockedBy(
                    "it cannot stream from the other site with its present data; `matriarch site rejoin` rewinds or clones it");
        }
    }

    /** Following the upstream would discard the data that this cluster had before it was declared a standby cluster. */
    private static boolean hasDataOfItsOwn(Turn turn) {
        return turn.server
                .data()
                .filter(data -> !data.standby())
                .map(DataDirectory.Present::system)
                .isPresent();
    }
}
