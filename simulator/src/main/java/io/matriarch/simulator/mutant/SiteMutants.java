package io.matriarch.simulator.mutant;

import io.matriarch.simulator.fault.internal.OperatorCommand;
import java.util.List;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.fault.Fault;
/** Bugs in the change of direction between two sites. */
final class SiteMutants {
private static final int MOST_SEEDS = 80;
private static final String SITE = "cluster.internal.site.";

private SiteMutants() {}

static List<Mutant> all() {
return List.of(
mutant("site-promoted-before-the-token", "a site is promoted without the WAL up to the token", OperatorCommand.SITE_TOKEN, Invariant.LOSS_WITHIN_RPO, Mutation.alwaysReturn(SITE + "SiteView#hasReached", Constants.TRUE), Mutation.alwaysReturn("agent.Leading#lacksWal", Constants.FALSE)),
mutant("site-resumes-without-a-refusal", "a demoted site becomes writable again although its token was not refused", OperatorCommand.SITE_TOKEN, Invariant.ONE_WRITABLE_SITE, Mutation.callYields(SITE + "SiteProgress#afterToken", "java.util.Optional#equals", Constants.TRUE)),
mutant("site-forgets-its-refusal", "a site confirms a refusal without recording it", OperatorCommand.SITE_ABORT, Invariant.ONE_WRITABLE_SITE, Mutation.alwaysReturn(SITE + "SiteSteps#refuse", Constants.NO_ONE)),
mutant("site-is-not-fenced", "a site goes on writing after it has seen the other promoted", OperatorCommand.SITE_DISASTER, Invariant.ONE_WRITABLE_SITE, Mutation.alwaysReturn("protocol.internal.site.SiteRecord#supersedes", Constants.FALSE)),
mutant("inventory-reverses-the-sites", "an old inventory restores the first direction", OperatorCommand.SITE_TOKEN, Invariant.ONE_WRITABLE_SITE, Mutation.callYields("protocol.internal.site.SitePair#inForce", "protocol.internal.site.SiteRecord#generation", Constants.NONE)));
}

private static Mutant mutant(String name, String wrong, OperatorCommand round, Invariant expected, Mutation... mutations) {
return new Mutant(name, Family.PROTOCOL, wrong, List.of(mutations), new Exposure.OfSize(3, Exposure.strike(1, 1, 0, new Fault.Command(round))), expected, MOST_SEEDS);
}
}
