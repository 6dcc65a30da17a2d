package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.runtime.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@code pgbackrest backup} in a repository that is ready for it. */
final class BackrestBackup {

    private static final Logger LOG = LoggerFactory.getLogger(BackrestBackup.class);
    private static final Duration LONGEST_BACKUP = Duration.ofHours(24);

    private final Home home;
    private final BackrestFiles files;
    private final Commands commands;

    BackrestBackup(Home home, OsAccount account, Ticker ticker) {
        this.home = home;
        files = new BackrestFiles(home);
        commands = new Commands(account, home.directory());
    }

    Outcome take(ServerSettings settings, BackupType type, Consumer<Progress> progress) {
        var total = ServerFiles.size(home.data());
        var words = files.command(
                settings,
                "--type=" + type.word(),
                "--log-level-console=off",
                "--log-level-stderr=detail",
                "--no-log-timestamp",
                "backup");
        var ran = commands.run(
                words,
                Map.of(),
                LONGEST_BACKUP,
                line -> Backrest.share(line)
                        .ifPresent(share -> progress.accept(new Progress((long) (share * total), Optional.of(total)))));
        return switch (ran) {
            case Commands.Ran.Exited exited
            when exited.succeeded() -> {
                LOG.info("completed {} backup", type.word());

                yield new Outcome.Done();
            }
            case Commands.Ran.Exited exited -> new Outcome.Failed(Backrest.errors(exited));
            case Commands.Ran.TimedOut _ ->
                new Outcome.TimedOut("the backup took more than " + Durations.text(LONGEST_BACKUP));
            case Commands.Ran.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }
}
