package io.matriarch.core.plan;

import io.matriarch.core.catalog.CatalogPlans;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.drain.DrainWarnings;
import io.matriarch.core.failover.Assessment;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.site.SiteDestructions;
import io.matriarch.core.text.Amounts;
import io.matriarch.core.upgrade.UpgradeRollback;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The plans of the commands that can lose commits, data directories or backups. */
record DataEffects(PlanDraft plan) {

    void failover(FailoverStarted started) {
        var old = started.from().filter(id -> !id.equals(started.to()));
        plan.step("%spromote %s", old.map("fence %s, and "::formatted).orElse(""), started.to());
        plan.promote(started.to());
        old.ifPresent(id -> lose(id, List.of(started.to())));
        started.possibleLoss()
                .filter(loss -> !loss.equals(PossibleLoss.NONE))
                .ifPresent(loss -> plan.loseCommits(
                        started.to(),
                        "the commits of %s that the new primary lacks: %s"
                                .formatted(old.orElse(started.to()), Amounts.loss(loss))));
    }

    void detach(RevocationStarted started) {
        detach(started.from(), started.epoch(), started.standbys());
    }

    /** The most advanced standby is certain only after they have detached. */
    private void detach(InstanceId primary, Epoch epoch, StandbyRecord standbys) {
        var successor = new Successors(plan).ofDetachment(primary, epoch, standbys);
        plan.step(
                "detach the synchronous standbys from %s, and promote %s",
                primary,
                successor
                        .map("%s, unless another then has more WAL"::formatted)
                        .orElse("the most advanced one, if enough of them detach"));
        successor.ifPresent(plan::promote);
        lose(
                primary,
                plan.before.members(id -> NeededStandbys.runs(plan.before, id)
                        && HostEligibility.of(plan.state(), id).asCandidate().mayBePromoted()));
    }

    /** The failover that only the pause has held back. */
    void resumeFailover() {
        var before = plan.before;
        switch (FailoverPolicy.assess(plan.after(), before.observed(), before.now())) {
            case Assessment.Promote choice ->
                failover(new FailoverDecision(plan.after(), before.observed(), before.now())
                        .automatic(before.ids().next(), choice));
            case Assessment.Detach choice ->
                detach(
                        plan.state().leader().orElseThrow().instance(),
                        before.observed().nextAfter(plan.state().epoch()),
                        choice.standbys().record());
            case Assessment.Nothing _, Assessment.Wait _, Assessment.Refuse _, Assessment.RestartLeader _ -> {}
        }
    }

    private void lose(InstanceId primary, List<InstanceId> candidates) {
        plan.clients("connections to %s are closed, and writes go on at the new primary", primary);
        sessions().close(primary);
        if (plan.state().suspicion().isPresent()) {
            plan.stopsForGood(primary);
        } else {
            plan.warn("%s is not suspected to have failed; `matriarch switchover` loses nothing".formatted(primary));
        }
        for (var candidate : candidates) {
            var lost = slots(primary)
                    .filter(name -> slots(candidate).noneMatch(name::equals))
                    .toList();
            lost.forEach(name -> plan.destroy(
                    Destruction.Kind.SLOT, "replication slot %s, which is not ready on %s", name, candidate));
            if (!lost.isEmpty()) {
                plan.warn("these replication slots are not ready on %s and would be lost: %s"
                        .formatted(candidate, String.join(", ", lost)));
            }
        }
    }

    private Stream<String> slots(InstanceId id) {
        return plan.before.observed().node(id).postgres().stream()
                .flatMap(server -> server.userSlots().ready().stream());
    }

    void restore() {
        var state = plan.state();
        var task = plan.events(InstanceTaskStarted.class).findFirst().orElseThrow();
        var asked = task.restoration().orElseThrow();
        var leader = state.leader().orElseThrow();
        plan.step(
                "restore to %s in another directory on %s, and make that the primary",
                asked.sentence(), task.instance());
        plan.clients("the cluster serves during the recovery; then every connection is closed");
        sessions().closeAll();
        if (plan.before.observed().key() instanceof LeaderKey.Unknown) {
            plan.warn("etcd is unreachable, and the restored data are used only once it answers");
        }
        if (!plan.before.observed().node(leader.instance()).isAttached()
                && !leader.instance().equals(task.instance())) {
            plan.warn(
                    "the agent of %s is unreachable; the restore fails at its end if that primary may still accept writes"
                            .formatted(leader.instance()));
        }
        plan.loseCommits(
                asked,
                "every commit after %s, up to the end of the restore (the cluster is on timeline %s now)"
                        .formatted(asked.target().sentence(), leader.timeline()));
        SitePair.of(state.settings())
                .ifPresent(pair ->
                        plan.destroy(Destruction.Kind.WAL, "the same commits at the other site, %s", pair.peer()));
        directories(
                Optional.empty(),
                id -> "the data directory of %s is %s"
                        .formatted(
                                id,
                                id.equals(task.instance())
                                        ? "replaced; it is kept as data.before-restore-*"
                                        : "rewound, or replaced with a clone"));
        slots(leader.instance())
                .forEach(name ->
                        plan.destroy(Destruction.Kind.SLOT, "replication slot %s, which no backup contains", name));
        CatalogPlans.ofRestore(state.settings()).forEach(plan::destroy);
        plan.promote(task.instance());
    }

    void upgrade(UpgradeRequest request) {
        switch (request) {
            case UpgradeRequest.Start _ ->
                plan.events(MajorUpgradeStarted.class).forEach(started -> start(started.plan()));
            case UpgradeRequest.Confirm _ ->
                plan.state().majorUpgrade().map(MajorUpgrade::plan).ifPresent(upgrade -> {
                    plan.step(
                            "%s the fallback, if there is one, and delete the old data directories",
                            upgrade.reversible() ? "remove the link, update extensions, clone" : "upgrade");
                    upgrade.fallback().ifPresent(plan::runsAfterwards);
                    directories(
                            Optional.empty(),
                            id -> directory(upgrade.from(), id, "is deleted; no rollback is possible"));
                });
            case UpgradeRequest.Rollback _ -> {
                plan.step("return to the old version");
                rollback();
            }
        }
    }

    /** A rehearsal lists what the upgrade would destroy. The slots that cannot carry over are known only after it. */
    private void start(UpgradePlan upgrade) {
        plan.step(
                "check every member, and rehearse the upgrade to PostgreSQL %d on %s", upgrade.to(), upgrade.primary());
        plan.clients("DDL waits while the rehearsal reads the schema");
        if (upgrade.dryRun()) {
            plan.before
                    .members(_ -> true)
                    .forEach(id -> DrainWarnings.beforeStopOf(plan.before, id).ifPresent(plan::warn));
            DrainWarnings.withBlockedReplay(plan.before)
                    .forEach(id -> plan.warn(DrainWarnings.ofBlockedReplay(plan.before, id)));
        } else {
            plan.step(
                    "stop the cluster, run pg_upgrade, and start every member%s on the new version",
                    upgrade.fallback().map(" except %s"::formatted).orElse(""));
            plan.clients("PgBouncer holds its clients while the cluster is stopped, and other connections are closed");
            plan.before.members(_ -> true).forEach(sessions()::drain);
            plan.harm(
                    Harm.Kind.STOPS_CLUSTER,
                    plan.state().name(),
                    "stops the whole cluster %s for pg_upgrade"
                            .formatted(plan.state().name()));
            upgrade.fallback().ifPresent(plan::stopsForGood);
            if (upgrade.reversible()) {
                plan.step("publish every table to the fallback, and compare the two once");
                plan.clients(
                        "the comparison locks a large or busy table against writes for a moment; any DDL closes the way back");
            }
        }
        directories(
                upgrade.fallback(),
                id -> directory(upgrade.from(), id, "cannot be started again once the new version has run"));
    }

    /** Before the new version has started, the same commands only cancel the upgrade, which loses nothing. */
    void rollback() {
        if (plan.events(MajorUpgradeAdvanced.class).anyMatch(advanced -> advanced.phase() == UpgradePhase.COMPARING)) {
            var upgrade = plan.state().majorUpgrade().orElseThrow().plan();
            plan.step(
                    "compare the fallback unless a comparison is valid, stop the primary, and wait for its last write");
            upgrade.fallback().ifPresent(id -> plan.step("stop the other members, and promote %s", id));
            plan.clients(
                    "PgBouncer holds its clients until the fallback accepts writes, and other connections are closed");
            plan.before.members(_ -> true).forEach(sessions()::drain);
            directories(
                    upgrade.fallback(),
                    id -> directory(upgrade.to(), id, "is replaced; it is kept as *.upgrade-rolled-back-*"));
            upgrade.fallback().ifPresent(plan::promote);
        }
        if (plan.events(MajorUpgradeAdvanced.class)
                .anyMatch(advanced -> advanced.phase() == UpgradePhase.ROLLING_BACK)) {
            var running = plan.state().majorUpgrade().orElseThrow();
            var upgrade = running.plan();
            plan.clients(
                    "every connection is closed, and writes go on at the fallback%s",
                    upgrade.fallback().map(" %s"::formatted).orElse(""));
            sessions().closeAll();
            plan.destroy(Destruction.Kind.WAL, "%s", new UpgradeRollback(plan.before, running).loss());
            directories(
                    upgrade.fallback(),
                    id -> directory(upgrade.to(), id, "is replaced; it is kept as *.upgrade-rolled-back-*"));
            upgrade.fallback().ifPresent(plan::promote);
        }
    }

    void site(SiteRequest request, List<ClusterEvent> events) {
        var name = plan.state().name();
        plan.step(
                "%s",
                switch (request) {
                    case SiteRequest.Check _ -> "check that %s can become the writable site".formatted(name);
                    case SiteRequest.Demote _ ->
                        "stop writes on %s, and issue the token for the other site".formatted(name);
                    case SiteRequest.Promote _ -> "make %s writable".formatted(name);
                    case SiteRequest.Refuse _ -> "refuse the token for good, so that its issuer becomes writable again";
                    case SiteRequest.Rejoin _ -> "rewind %s, and make it the standby of the other site".formatted(name);
                    case SiteRequest.Supersede _ -> "record that the other site has become writable";
                });
        if (request instanceof SiteRequest.Demote demote && !events.isEmpty()) {
            plan.clients("writes pause until the other site is promoted, and connections to the primary are closed");
            sessions().drainPrimary();
            if (!demote.coordinated()) {
                plan.harm(
                        Harm.Kind.STOPS_COMMITS,
                        name,
                        "no site is writable until the other one takes the token or refuses it");
            }
        }
        if (plan.events(SiteRoleChanged.class)
                .anyMatch(changed -> changed.record().role() == SiteRole.FENCED)) {
            plan.clients("writes stop at this site, and connections to the primary are closed");
            plan.state().leader().ifPresent(leader -> sessions().close(leader.instance()));
        }
        if (request instanceof SiteRequest.Rejoin && !events.isEmpty()) {
            plan.clients("connections to each member that is rewound are closed");
            sessions().closeAll();
        }
        SiteDestructions.of(plan.before, request, events).forEach(plan::destroy);
        plan.protection(
                "the standby site follows the writable one asynchronously; within a site, failover stays as it is");
    }

    private SessionEffects sessions() {
        return new SessionEffects(plan);
    }

    private void directories(Optional<InstanceId> except, Function<InstanceId, String> fate) {
        plan.before
                .members(id -> !except.equals(Optional.of(id)))
                .forEach(id -> plan.destroy(Destruction.Kind.DATA_DIRECTORY, "%s", fate.apply(id)));
    }

    private static String directory(int version, InstanceId instance, String fate) {
        return "the data directory of PostgreSQL %d on %s %s".formatted(version, instance, fate);
    }
}
