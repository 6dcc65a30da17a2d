package io.matriarch.agent.job;

import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.recovery.BackupRecovery;
import io.matriarch.agent.recovery.InvalidDatabases;
import io.matriarch.agent.recovery.RestoreCheck;
import io.matriarch.agent.recovery.RestoreSources;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.JobPreparation;
import io.matriarch.protocol.job.JobResult;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** Restores the copy of a drill or a branch into the job's directory, tablespaces and WAL included. */
record JobRestore(JobRun run, int niceness) {

    /** Restores to a restore point that the primary creates now. Reaching it proves all WAL since the backup. */
    void toPresent(List<BackrestRepository> among, boolean oldest) throws IOException {
        var conditions = among.stream()
                .flatMap(repository -> repository.info().problem().stream())
                .toList();
        if (conditions.size() == among.size()) {
            throw new IOException("cannot read the repository: " + String.join("; ", conditions));
        }
        var point = run.awaitPrimary().restorePoint().orElseThrow();
        var timeline = Optional.of(point.timeline());
        var sources = sources(
                among,
                new RestoreSpec(
                        new RecoveryTarget.Position(new Lsn(point.lsn().value() - 1)),
                        Optional.empty(),
                        timeline,
                        false));
        var target = new RestoreSpec(
                        new RecoveryTarget.RestorePoint(
                                JobPreparation.nameOf(run.directory().id())),
                        Optional.empty(),
                        timeline,
                        false)
                .acceptingInvalid(true);
        var source = oldest
                ? RestoreSources.oldestWithAllTablespaces(
                        sources, run.host().home().data())
                : sources.getFirst();
        try {
            restore(source, target);
        } catch (IOException e) {
            // No manifest shows a tablespace that was created and dropped again.
            var isTooOld =
                    e instanceof RestoreCheck.LaterTablespace || e.getCause() instanceof RestoreCheck.LaterTablespace;
            if (source.equals(sources.getFirst()) || !isTooOld) {
                throw e;
            }
            restore(sources.getFirst(), target);
        }
    }

    void to(List<BackrestRepository> among, RestoreSpec restoration) throws IOException {
        RestoreSources.tryInTurn(sources(among, restoration), source -> restore(source, restoration));
    }

    private List<RestoreSources.Source> sources(List<BackrestRepository> among, RestoreSpec restoration)
            throws IOException {
        run.begin("listing");
        return run.host().sources().leadingTo(run.settings().instance(), among, restoration);
    }

    private void restore(RestoreSources.Source source, RestoreSpec restoration) throws IOException {
        var directory = run.directory();
        if (Files.exists(directory.data())) {
            directory.delete();
            run.host().files().directory(directory.root());
        }
        var backup = source.plan().backup();
        var recovery = new BackupRecovery(
                run.host().home(),
                run.host().files(),
                directory.commands(niceness),
                source,
                restoration,
                directory.data(),
                directory.reserveBytes());
        new RestoreCheck(run.host().home(), source, restoration.target(), true).require();
        var tablespaces = source.manifest().tablespaces();
        tablespaces.replaceAll((oid, _) -> directory.root().resolve("tablespace-" + oid));
        try {
            run.begin("restoring");
            var began = run.elapsed();
            recovery.copy(
                    tablespaces,
                    directory.root().resolve("pgbackrest"),
                    share -> run.progress(share, new RecoveryProgress(backup.label(), Optional.empty())));
            run.begin("replaying");
            var copied = run.elapsed();
            var end =
                    recovery.recover(new Timeline(1), true, true, run.settings().postgresPassword(), run::progress);
            run.restored(new JobResult.Restored(
                    backup.label(),
                    backup.bytes(),
                    end.position().bytesAheadOf(backup.from()),
                    copied.minus(began),
                    run.elapsed().minus(copied),
                    end.recovered().reached()));
        } catch (InvalidDatabases.Found invalid) {
            throw new IOException(invalid.forBranch(), invalid);
        } catch (IOException e) {
            throw new IOException(
                    "backup %s in %s: %s"
                            .formatted(backup.label(), source.repository().name(), ServerFiles.describe(e)),
                    e);
        }
    }
}
