package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** On the primary: finds the standby whose files a backup copies. */
record BackupStandby(Home home, ProgramRunner commands, Ticker ticker) {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(15);

    private static final String STREAMING = """
        SELECT slot_name FROM pg_catalog.pg_replication_slots JOIN pg_catalog.pg_stat_replication ON pid = active_pid
        WHERE state = 'streaming' ORDER BY replay_lsn DESC NULLS LAST, slot_name DESC""";

    sealed interface Choice {
        /** @param arguments for {@code pgbackrest backup} */
        record Found(InstanceId instance, List<String> arguments) implements Choice {}

        record None(String why) implements Choice {}
    }

    /**
     * The most advanced standby that streams from here without a delay, has no damaged page, and answers at {@code
     * port}.
     */
    Choice choose(ServerSettings settings, int port) {
        var reasons = new ArrayList<String>();
        for (var member : streaming(settings)) {
            try {
                return new Choice.Found(member.instance(), arguments(member, port));
            } catch (IOException unusable) {
                reasons.add(member.instance() + ": " + unusable.getMessage());
            }
        }
        return new Choice.None(
                reasons.isEmpty() ? "no undelayed standby streams from the primary" : String.join("; ", reasons));
    }

    private List<Member> streaming(ServerSettings settings) {
        try (var sql = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            return sql
                    .ask(QUERY_TIMEOUT, connection -> Sql.values(connection, STREAMING))
                    .toOptional()
                    .orElse(List.of())
                    .stream()
                    .flatMap(slot -> settings.members().stream()
                            .filter(member -> member.instance().slotName().equals(slot)))
                    .filter(member -> member.delay().isEmpty())
                    .toList();
        }
    }

    /** A standby may have other paths than the primary, so they are read from its own configuration. */
    private List<String> arguments(Member member, int port) throws IOException {
        if (!read(member, port, "--filter=^page-damage$", "repo-ls").isEmpty()) {
            throw new IOException("it has damaged pages");
        }
        var arguments = new ArrayList<>(connection("pg2", member, port));
        read(member, port, "repo-get", "pgbackrest/pgbackrest.conf")
                .lines()
                .filter(line -> line.startsWith("pg1-"))
                .forEach(line -> arguments.add(line.replaceFirst("pg1", "--pg2")));
        arguments.add("--backup-standby");
        return arguments;
    }

    /** Runs a command that takes the member's instance directory for a repository. */
    private String read(Member member, int port, String... command) throws IOException {
        var words = new ArrayList<>(List.of(
                BackrestFiles.PROGRAM,
                "--no-config",
                "--stanza=" + member.instance().cluster(),
                "--io-timeout=3",
                "--log-level-console=off",
                "--log-level-stderr=error",
                "--repo1-path=" + directoryOf(member)));
        words.addAll(connection("repo1", member, port));
        words.addAll(List.of(command));
        return switch (commands.run(words, REMOTE_TIMEOUT)) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> exited.output();
            case ProgramRunner.Result.Exited exited -> throw new IOException(BackrestInfo.errors(exited));
            case ProgramRunner.Result.TimedOut _ -> throw new IOException("its pgBackRest server timed out");
            case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
        };
    }

    private List<String> connection(String group, Member member, int port) {
        return BackrestServer.arguments(group, home.directory(), directoryOf(member), member.address(), port);
    }

    private Path directoryOf(Member member) {
        return home.directory().resolveSibling(member.instance().value());
    }
}
