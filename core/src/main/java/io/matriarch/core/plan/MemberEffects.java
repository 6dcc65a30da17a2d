package io.matriarch.core.plan;

import io.matriarch.core.decision.Harm;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The plans of the commands that stop, restart or take away members. */
record MemberEffects(PlanDraft plan) {

    /** The leader of a standby cluster changes by the event of a failover. */
    void switchover() {
        plan.events(SwitchoverStarted.class).forEach(started -> {
            plan.step("shut %s down, promote %s, and restart %1$s as a standby", started.from(), started.to());
            switchOver(Optional.of(started.to()));
        });
        plan.events(FailoverStarted.class).forEach(started -> {
            plan.step("let %s follow the upstream, and the other members follow it", started.to());
            plan.promote(started.to());
        });
    }

    /** @param successor empty if the ranking has none now */
    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // the result of a forecast
    private void switchOver(Optional<InstanceId> successor) {
        plan.clients(
                "writes pause for the switchover%s; PgBouncer holds its clients, and other connections to the primary are closed",
                to(successor));
        new SessionEffects(plan).drainPrimary();
        successor.ifPresent(plan::promote);
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // the result of a forecast
    private static String to(Optional<InstanceId> successor) {
        return successor.map(" to %s"::formatted).orElse("");
    }

    void restart(InstanceId id) {
        plan.step("restart PostgreSQL on %s", id);
        restartInPlace(id);
        plan.runsAfterwards(id);
    }

    void restart(RestartPlan restart) {
        restartInTurn(
                Stream.concat(restart.standbys().stream(), restart.primary().stream())
                        .toList(),
                restart.inPlace());
        restart.standbys().forEach(id -> plan.step("restart the standby %s", id));
        restart.primary()
                .ifPresent(id -> plan.step(
                        "%s",
                        restart.inPlace()
                                ? "restart the primary " + id
                                : "switch over%s, and restart %s".formatted(to(plan.promoted()), id)));
    }

    /** @param inPlace whether no standby takes over from the primary first */
    void restartInTurn(List<InstanceId> members, boolean inPlace) {
        for (var id : members) {
            if (plan.state().isLedBy(id) && !inPlace) {
                switchOver(new Successors(plan).ofRollout());
            } else {
                restartInPlace(id);
            }
        }
    }

    private void restartInPlace(InstanceId id) {
        needsEtcd(id);
        drainAndStop(id, "until it is back");
        plan.restart(id);
    }

    void reinit(InstanceId id) {
        plan.step("stop %s, clone it from the primary, and start it", id);
        stopAtOnce(id, "until its clone streams");
        plan.state()
                .suspicion()
                .ifPresent(_ -> plan.warn(
                        "the primary is unhealthy: %s is stopped first, and cannot be cloned unless its source answers"
                                .formatted(id)));
        if (plan
                .before
                .observed()
                .node(id)
                .postgres()
                .flatMap(server -> server.supplies().space())
                .stream()
                .flatMap(space -> space.volumes().stream())
                .anyMatch(DiskReport.Volume::almostFull)) {
            plan.warn(
                    "a disk of %s is almost full, and the clone needs space for a second data directory".formatted(id));
        }
        plan.destroy(
                Destruction.Kind.DATA_DIRECTORY,
                "the data directory of %s is replaced; the WAL of commits that only it has goes to quarantine",
                id);
        plan.runsAfterwards(id);
    }

    void remove(InstanceId id, boolean deleteData) {
        plan.step("stop PostgreSQL and the agent of %s, and %s its data", id, deleteData ? "delete" : "keep");
        stopAtOnce(id, "until another standby streams");
        leave(id);
        if (deleteData) {
            delete(id);
        }
    }

    /** Does nothing unless the events start the removal of the cluster. */
    void removeAll() {
        var name = plan.state().name();
        plan.events(ClusterRemovalStarted.class).forEach(removal -> {
            var all = plan.before.members(_ -> true);
            plan.step(
                    "stop PostgreSQL and the agents of %s, and %s their data",
                    MemberNames.names(all), removal.deleteData() ? "delete" : "keep");
            plan.clients("every connection is closed, and no new one is accepted");
            new SessionEffects(plan).closeAll();
            plan.harm(Harm.Kind.STOPS_CLUSTER, name, "stops the whole cluster " + name);
            all.stream().filter(_ -> removal.deleteData()).forEach(this::delete);
            var unreachable =
                    plan.before.members(id -> !plan.before.observed().node(id).isAttached());
            if (!unreachable.isEmpty()) {
                plan.warn((removal.deleteData()
                                ? "the other members' data are deleted at once, and the removal waits for the unreachable %s"
                                : "PostgreSQL may go on running on the unreachable %s")
                        .formatted(MemberNames.names(unreachable)));
            }
            plan.protection(
                    "none: the cluster is stopped and no longer managed; its backups stay in their repositories");
        });
    }

    void drain(InstanceId id, HostOrder order) {
        var state = plan.state();
        var host = state.instance(id).orElseThrow().spec().address();
        var reboots = order.job().filter(HostJob::reboot).isPresent();
        var until = order.job().isPresent() ? "until it is back" : "until it is undrained";
        var successors = plan.before.members(other ->
                !other.equals(id) && state.instance(other).orElseThrow().spec().mayBePromoted());
        if (!state.isLedBy(id)) {
            plan.step("take %s out of the services and the synchronous set, and stop it", id);
            drainAndStop(id, until);
        } else if (successors.isEmpty()) {
            plan.step("leave the primary %s running, because no other member can take over", id);
            if (reboots) {
                stopAtOnce(id, until);
            }
        } else {
            var successor = new Successors(plan).ofSwitchover();
            plan.step("switch over%s, and stop %s", to(successor), id);
            switchOver(successor);
            if (successor
                    .filter(next -> NeededStandbys.isLast(plan.before, next))
                    .isPresent()) {
                plan.harm(Harm.Kind.STOPS_COMMITS, id, "commits wait for %s %s".formatted(id, until));
            }
        }
        order.job()
                .ifPresent(job -> plan.step(
                        "%srun /etc/matriarch-maintain on %s if it exists, %sand return it to service",
                        job.upgradePackages() ? "upgrade all packages, " : "", host, reboots ? "reboot it, " : ""));
        if (reboots) {
            plan.harm(Harm.Kind.REBOOTS_HOST, id, "reboots %s (%s)".formatted(host, id));
        }
        if (order.job().isEmpty() && !(state.isLedBy(id) && successors.isEmpty())) {
            plan.stopsForGood(id);
            plan.warn("while %s is drained, its replication slot keeps WAL and holds VACUUM back".formatted(id));
        }
    }

    void undrain(InstanceId id) {
        plan.step("start %s, and return it to the services once it has caught up", id);
        plan.runsAfterwards(id);
    }

    void replace(InstanceId id, HostRequest.Replace request) {
        plan.step("clone %s on %s", request.successor(), request.address());
        var successor = Optional.of(id)
                .filter(plan.state()::isLedBy)
                .map(_ -> new Successors(plan).ofReplacement(request.successor()));
        plan.step(
                "once that streams, %sdrain %s and remove it; its data stay on its host",
                successor.map("switch over to %s, "::formatted).orElse(""), id);
        if (plan.state().majorUpgrade().isPresent()
                || !plan.state()
                        .instance(id)
                        .orElseThrow()
                        .integrityOrNone()
                        .jobs()
                        .isEmpty()) {
            plan.warn(
                    "after the clone, the replacement waits until no major upgrade is open and %s has no check, drill or branch"
                            .formatted(id));
        }
        if (successor.isPresent()) {
            switchOver(successor);
        } else {
            plan.clients("connections to %s are closed", id);
            new SessionEffects(plan).drain(id);
        }
        leave(id);
    }

    private void needsEtcd(InstanceId id) {
        if (plan.state().isLedBy(id) && plan.before.observed().key() instanceof LeaderKey.Unknown) {
            plan.warn("etcd is unreachable, so the primary %s may stay stopped until it answers".formatted(id));
        }
    }

    private void drainAndStop(InstanceId id, String until) {
        stop(id, until);
        new SessionEffects(plan).drain(id);
    }

    private void stopAtOnce(InstanceId id, String until) {
        stop(id, until);
        new SessionEffects(plan).close(id);
    }

    private void stop(InstanceId id, String until) {
        plan.clients("connections to %s are closed", id);
        if (plan.state().isLedBy(id) && !plan.state().isStandby()) {
            plan.harm(Harm.Kind.STOPS_COMMITS, id, "%s is the primary, so nothing is written %s".formatted(id, until));
        } else if (NeededStandbys.isLast(plan.before, id)) {
            plan.harm(
                    Harm.Kind.STOPS_COMMITS,
                    id,
                    "%s is the last synchronous standby, so commits wait %s".formatted(id, until));
        }
    }

    /** A repository on the host's own disks leaves with it. Without a report it may hold backups. */
    private void leave(InstanceId id) {
        plan.remove(id);
        plan.state()
                .majorUpgrade()
                .filter(upgrade -> upgrade.phase().mayRollBack()
                        && upgrade.plan().fallback().equals(Optional.of(id)))
                .ifPresent(
                        _ -> plan.warn("%s is the fallback of the major upgrade, which cannot be rolled back without it"
                                .formatted(id)));
        var isLocal = plan.state()
                .settings()
                .sidecars()
                .backups()
                .filter(backups -> !backups.isRemote())
                .isPresent();
        var archive = plan.before.observed().node(id).report().flatMap(AgentReport::archive);
        if (isLocal && archive.filter(known -> known.backups().isEmpty()).isEmpty()) {
            plan.destroy(Destruction.Kind.BACKUP, "the backups on the disks of %s stay there, out of reach", id);
        }
    }

    private void delete(InstanceId id) {
        plan.destroy(
                Destruction.Kind.DATA_DIRECTORY,
                "the data directory of %s is deleted, with its WAL and tablespaces",
                id);
    }
}
