package io.matriarch.agent.rejoin;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** Asks the pgBackRest repository whether it has a WAL segment. */
public record WalArchive(ProgramRunner commands, BackrestFiles backrest) {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The exit code of archive-get for a file that the repository does not have. */
    private static final int NOT_FOUND = 1;

    /** A site has no stanza before its first promotion, nor in a repository that only the other uses. */
    private static final String NO_STANZA = "[FileMissingError]";

    /**
     * Whether restore_command is worth trying for that segment. A bucket that does not answer is, for the alternative is a base backup;
     * a directory that cannot be read is the repository of another host.
     */
    boolean mayHave(String segment, ServerSettings settings) throws IOException {
        for (var stanza : BackrestFiles.stanzas(settings)) {
            if (mayHave(segment, stanza, settings)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayHave(String segment, ClusterName stanza, ServerSettings settings) throws IOException {
        var backups = settings.cluster().sidecars().backups();
        if (backups.isEmpty()) {
            return false;
        }
        var copy = backrest.directory().resolve("probed-segment");
        try {
            var words = backrest.command(stanza, "--log-level-console=off", "archive-get", segment, copy.toString());
            var bucket = backups.get().isRemote(1) || backups.get().isRemote(2);
            return switch (commands.run(words, TIMEOUT)) {
                case ProgramRunner.Result.Exited exited ->
                    exited.succeeded()
                            || (bucket
                                    && exited.code() != NOT_FOUND
                                    && !exited.errors().contains(NO_STANZA));
                case ProgramRunner.Result.TimedOut _ -> bucket;
                case ProgramRunner.Result.NotStarted _ -> false;
            };
        } finally {
            Files.deleteIfExists(copy);
        }
    }
}
