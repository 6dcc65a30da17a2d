package io.matriarch.agent.backup;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.state.SitePair;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The text of pgBackRest's configuration files.
 *
 * @param directory for its locks and spools
 */
record BackrestConfiguration(
        Home home, Path directory, ServerSettings settings, BackupSpec backups, Path sockets, int cores) {

    /** Two repositories need asynchronous archiving, so that one goes on getting WAL while the other is down. */
    boolean isAsynchronous() {
        return backups.repositories() == 2
                || !"n".equals(backups.options().global().get("archive-async"));
    }

    String ofAll() {
        return backups.repositories() == 2 ? render(List.of(1, 2)) : of(1);
    }

    String of(int repository) {
        return render(List.of(repository));
    }

    private String render(List<Integer> repositories) {
        var lines = new ArrayList<String>();
        lines.add("# Written by Matriarch; changes made here are lost.");
        if (settings.cluster()
                .databaseSettings()
                .origin()
                .filter(origin -> !origin.archives())
                .isPresent()) {
            lines.add(ArchiveGate.OFF);
        }
        lines.add("[global]");
        for (var repository : repositories) {
            var options = BackrestOptions.inFile(backups, settings.backupSecrets(), repository);
            options.putIfAbsent("path", home.directory().resolve("backup").toString());
            lines.addAll(BackrestOptions.lines(BackrestOptions.prefix(repository), options));
        }
        lines.add("log-path=" + home.logs());
        // Off by default since 2.53, and errors are read from there.
        lines.add("log-level-stderr=warn");
        lines.add("lock-path=" + directory.resolve("lock"));
        lines.add("spool-path=" + directory.resolve("spool"));
        lines.addAll(BackrestOptions.lines("", BackrestOptions.global(backups)));
        lines.add("\n[global:backup]");
        lines.add("process-max=" + backups.options().processes().orElse(Math.clamp(cores / 2, 2, 8)));
        lines.add("\n[global:restore]");
        lines.add("process-max=" + backups.options().processes().orElse(Math.clamp(cores, 2, 16)));
        if (repositories.size() == 1 && isAsynchronous()) {
            lines.addAll(asynchronousPush(repositories.getFirst()));
        }
        lines.add("\n[" + settings.instance().cluster() + "]");
        lines.add("pg1-path=" + InheritedConfiguration.spelledData(home));
        lines.add("pg1-port=" + settings.cluster().port());
        lines.add("pg1-socket-path=" + sockets);
        lines.add("pg1-user=" + Configuration.SUPERUSER);
        SitePair.of(settings.cluster())
                .map(SitePair::peer)
                .filter(peer -> !peer.equals(settings.instance().cluster()))
                .ifPresent(peer ->
                        lines.add("\n[%s]\npg1-path=%s".formatted(peer, InheritedConfiguration.spelledData(home))));
        return String.join("\n", lines) + "\n";
    }

    /** archive-push.sh knows these paths. A restore empties the global spool, also beside a running primary. */
    private List<String> asynchronousPush(int repository) {
        return List.of(
                "\n[global:archive-push]",
                "archive-async=y",
                "process-max=" + backups.options().processes().orElse(Math.clamp(cores / 4, 2, 4)),
                "log-level-file=" + backups.options().global().getOrDefault("log-level-file", "warn"),
                "lock-path=" + directory.resolve("lock/" + repository),
                "spool-path=" + directory.resolve("spool/" + repository));
    }
}
