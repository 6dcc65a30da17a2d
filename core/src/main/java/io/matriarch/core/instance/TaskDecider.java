package io.matriarch.core.instance;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides removals, restarts, reinits, backups and restores. */
public record TaskDecider(ClusterState state, Observations observed, Instant now, IdGenerator ids) {

    public Decision removeInstance(ClusterCommand.RemoveInstance command) {
        if (state.isLedBy(command.instance())) {
            return new Decision.Refused(new Refusal.LeadsTheCluster(command.instance()));
        }

        if (command.deleteData() && !observed.node(command.instance()).isAttached()) {

            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "the agent of %s is unreachable, so its data cannot be deleted".formatted(command.instance())));
        }
        return startTask(command.instance(), command.deleteData() ? TaskKind.REMOVE_WITH_DATA : TaskKind.REMOVE);
    }

    public Decision removeCluster(ClusterCommand.RemoveCluster command) {

        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation), List.of(new ClusterRemovalStarted(operation, command.deleteData(), now)));
    }

    public Decision startTask(InstanceId id, TaskKind kind) {
        return startTask(kind, operation -> new InstanceTaskStarted(operation, id, kind, now));
    }

    private Decision startTask(TaskKind kind, Function<OperationId, InstanceTaskStarted> started) {
        if (state.leader().isEmpty() && !kind.removes()) {
            return new Decision.Refused(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        var operation = ids.next();
        return new Decision.Accepted(Optional.of(operation), List.of(started.apply(operation)));
    }

    public Decision backup(BackupType type) {
        if (state.isStandby()) {
            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "it is a standby cluster of %s; take backups on the upstream"
                            .formatted(state.upstream().get())));
        }
        if (state.settings().sidecars().backups().isEmpty()) {
            return new Decision.Refused(declaresNoBackups());
        }
        return state.leader()
                .map(leader -> startTask(leader.instance(), TaskKind.of(type)))
                .orElseGet(() -> new Decision.Refused(new Refusal.NotReady(state.name(), "it has no leader yet")));
    }

    private Refusal declaresNoBackups() {
        return new Refusal.NotReady(
                state.name(), "its inventory declares no backups (pgbackrest_enabled, pgbackrest_method)");
    }

    public Decision restore(ClusterCommand.Restore command) {
        if (state.isStandby()) {
            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "it is a standby cluster of %s; restore the upstream instead"
                            .formatted(state.upstream().get())));
        }
        if (state.settings().sidecars().backups().isEmpty()) {
            return new Decision.Refused(declaresNoBackups());
        }
        var where = command.instance().or(this::whereBackupsAre);
        if (where.isEmpty()) {
            return new Decision.Refused(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        var id = where.get();
        var role = state.instance(id).map(instance -> instance.spec().role());
        if (role.isPresent() && !role.get().mayBePromoted()) {
            return new Decision.Refused(new Refusal.NoCandidate(
                    List.of("%s is declared %s, and the instance that runs a restore must be eligible for promotion"
                            .formatted(id, role.get()))));
        }
        var differences = HostEligibility.of(state, id).differences();
        if (command.instance().isEmpty() && !differences.isEmpty()) {
            return new Decision.Refused(new Refusal.NoCandidate(List.of(id + " " + differences.getFirst())));
        }
        return startTask(
                TaskKind.RESTORE, operation -> InstanceTaskStarted.restore(operation, id, command.restoration(), now));
    }

    /** A local repository holds only the backups from the time when its host was primary. */
    public Optional<InstanceId> whereBackupsAre() {
        var leader = state.leader().map(Leadership::instance);
        return Stream.concat(leader.stream(), state.instances().keySet().stream())
                .filter(id -> state.instance(id)
                        .filter(instance -> instance.spec().role().mayBePromoted())
                        .isPresent())
                .filter(id -> observed.node(id)
                        .currentReport()
                        .flatMap(AgentReport::archive)
                        .filter(archive -> !archive.backups().isEmpty())
                        .isPresent())
                .findFirst()
                .or(() -> leader);
    }

    public Decision reinit(InstanceId id) {
        var keepsWal = state.isStandby() && observed.node(id).storage().kept().isPresent();
        return state.isLedBy(id) && !keepsWal
                ? new Decision.Refused(new Refusal.LeadsTheCluster(id))
                : startTask(id, TaskKind.REINIT);
    }
}
