package io.matriarch.simulator.mutant;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constants;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in the change of direction between two sites. */
final class SiteMutants {
    private static final int MOST_SEEDS = 80;
    private static final String SITE = "core.site.";

    private SiteMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "site-promoted-before-the-token",
                        "a site is promoted without the WAL up to the token",
                        OperatorCommand.SITE_TOKEN,
                        Invariant.LOSS_WITHIN_RPO,
                        Mutation.alwaysReturn(SITE + "SiteView#hasReached", Constants.TRUE),
                        Mutation.alwaysReturn("agent.rules.Leading#lacksWal", Constants.FALSE),
                        Mutation.alwaysReturn("agent.rules.ReplayGate#isPassed", Constants.TRUE)),
                mutant(
                        "site-resumes-without-a-refusal",
                        "a demoted site becomes writable again although its token was not refused",
                        OperatorCommand.SITE_SWITCHOVER,
                        Invariant.LOSS_WITHIN_RPO,
                        Mutation.callYields(
                                SITE + "SiteProgress#afterToken", "java.util.Optional#equals", Constants.TRUE)),
                mutant(
                        "site-forgets-its-refusal",
                        "a site confirms a refusal without recording it",
                        OperatorCommand.SITE_REFUSAL,
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn(SITE + "SiteSteps#refuse", Constants.EMPTY_LIST)),
                mutant(
                        "site-is-not-fenced",
                        "a site goes on writing after it has seen the other promoted",
                        OperatorCommand.SITE_DISASTER,
                        Invariant.ONE_WRITABLE_SITE,
                        Mutation.alwaysReturn("protocol.site.SiteRecord#supersedes", Constants.FALSE)),
                mutant(
                        "site-waits-for-its-lost-leader",
                        "the standbys of a returning site do not start without their leader",
                        OperatorCommand.SITE_DISASTER,
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn("agent.rules.SiteLink#startsWithoutLeader", Constants.FALSE)),
                mutant(
                        "sites-share-a-timeline",
                        "a forced promotion takes a timeline number that the lost site has used",
                        OperatorCommand.SITE_DISASTER,
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        Mutation.callYields(
                                "protocol.state.TimelineNumbers#after",
                                "protocol.event.SiteEvents$SiteRoleChanged#spentTimeline",
                                Constants.EMPTY)),
                new Mutant(
                        "site-promoted-with-a-late-checkpointer",
                        MutantFamily.PROTOCOL,
                        "a standby leader is promoted before its checkpointer has turned synchronous replication on",
                        List.of(
                                Mutation.skipCall(
                                        "agent.rules.StandbyLeading#pursue",
                                        "agent.rules.SyncStandbyRules#prepareForSiteSwitch"),
                                Mutation.callYields(
                                        "agent.rules.SyncStandbyRules#apply",
                                        "java.util.List#contains",
                                        Constants.TRUE)),
                        new FaultScenario.InQuorumMode(new FaultScenario.OfSize(
                                3,
                                FaultScenario.scripted(1, 1, 0, new Fault.Command(OperatorCommand.SITE_SWITCHOVER)))),
                        Invariant.LOSS_WITHIN_RPO,
                        4 * MOST_SEEDS),
                mutant(
                        "inventory-reverses-the-sites",
                        "an old inventory restores the first direction",
                        OperatorCommand.SITE_TOKEN,
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.callYields(
                                "protocol.state.SitePair#inForce",
                                "protocol.site.SiteRecord#generation",
                                Constants.NONE)));
    }

    private static Mutant mutant(
            String name, String wrong, OperatorCommand round, Invariant expected, Mutation... mutations) {
        return new Mutant(
                name,
                MutantFamily.PROTOCOL,
                wrong,
                List.of(mutations),
                new FaultScenario.OfSize(3, FaultScenario.scripted(1, 1, 0, new Fault.Command(round))),
                expected,
                MOST_SEEDS);
    }
}
