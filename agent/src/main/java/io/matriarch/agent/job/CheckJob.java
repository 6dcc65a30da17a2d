package io.matriarch.agent.job;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.Delay;
import io.matriarch.agent.system.Periodic;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the member's running server, and sets or clears its mark of damaged pages by the result. */
record CheckJob(JobRun run) {

    private static final Logger LOG = LoggerFactory.getLogger(CheckJob.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REPLAY = Duration.ofMinutes(2);
    private static final int FIRST_WITH_BLACKHOLE = 15;

    void perform() throws IOException {
        var host = run.host();
        var began = host.clock().instant();
        var programs = Programs.require(
                host.home(),
                host.sources().inspection().version().orElseThrow(() -> new IOException("there is no data directory")));
        var port = run.settings().cluster().port();
        awaitExtension();
        new UncheckedIndexes(host, run.settings()).reportTo(run);
        var lowered = new AtomicReference<>(List.<String>of());
        // Before 15, only a server without tablespaces can send a base backup to /dev/null.
        var canReadPages = programs.major() >= FIRST_WITH_BLACKHOLE
                || Tablespaces.links(host.home().data()).isEmpty();
        try (var sql = host.connect(run.settings())) {
            var hasChecksums = sql.values(QUERY_TIMEOUT, "SHOW data_checksums").contains("on");
            var sockets = Objects.requireNonNull(
                    ServerFiles.socket(host.home().sockets(), port).getParent());
            Periodic.during(
                    () -> {
                        new Amcheck(run, programs, sockets, port, true).check();
                        if (hasChecksums && canReadPages) {
                            verifyChecksums(programs);
                        }
                    },
                    () -> lowerPriority(sql, lowered));
        } finally {
            run.findings().stream().findFirst().ifPresent(host.damage()::note);
        }
        if (run.findings().isEmpty()
                && (canReadPages
                        || host.damage()
                                .read()
                                .filter(mark -> mark.contains("checksum"))
                                .isEmpty())) {
            host.damage().clear(began);
        }
    }

    private void awaitExtension() throws IOException {
        var extension = new AmcheckExtension(run.host(), run.settings());
        if (extension.missingIn().isEmpty()) {
            return;
        }
        run.awaitPrimary();
        var waiting = run.host().waiting();
        var deadline = waiting.deadline(REPLAY);
        for (var missing = extension.missingIn(); !missing.isEmpty(); missing = extension.missingIn()) {
            if (deadline.hasPassed()) {
                throw new IOException(
                        "this standby has not yet replayed the creation of amcheck in %s; run the check again later"
                                .formatted(missing.getFirst()));
            }
            Delay.sleep(waiting, Duration.ofSeconds(1));
        }
    }

    /** The work is done by backends of the server, and not by the programs that this job starts. */
    private void lowerPriority(Sql sql, AtomicReference<List<String>> lowered) {
        try {
            var backends = sql.values(
                    QUERY_TIMEOUT,
                    "SELECT pid FROM pg_stat_activity WHERE application_name = '%s' ORDER BY 1"
                            .formatted(Amcheck.APPLICATION));
            if (!backends.equals(lowered.getAndSet(backends)) && !backends.isEmpty()) {
                var commands =
                        new ProgramRunner(run.host().account(), run.directory().root());
                for (var words : List.of(
                        List.of("renice", Integer.toString(Amcheck.NICENESS), "-p"),
                        List.of("ionice", "-c", "2", "-n", "7", "-p"))) {
                    commands.run(
                            Stream.concat(words.stream(), backends.stream()).toList(), QUERY_TIMEOUT);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot find the backends of the check: {}", e.getMessage());
        }
    }

    /** pg_amcheck reads only tables and B-trees, and those from shared buffers if it can. A base backup that is thrown away reads every page from the disk. */
    private void verifyChecksums(Programs programs) throws IOException {
        run.begin("checksums");
        var settings = run.settings();
        var connection = "host=%s port=%d user=%s passfile=%s application_name=%s connect_timeout=10 gssencmode=disable"
                .formatted(
                        Quoting.connectionValue(settings.address().value()),
                        settings.cluster().port(),
                        Quoting.connectionValue(settings.cluster()
                                .databaseSettings()
                                .replicationRole()
                                .value()),
                        Quoting.connectionValue(passwordFile().toString()),
                        Amcheck.APPLICATION);
        var environment = new TreeMap<String, String>();
        environment.put("PGOPTIONS", AgentSession.OPTIONS + " -c client_min_messages=warning");
        // Without WAL it would wait for the archiver.
        var words = new ArrayList<>(List.of(
                "sh",
                "-c",
                "exec \"$@\" >/dev/null",
                "sh",
                programs.of("pg_basebackup").toString(),
                "--dbname=" + connection,
                "--no-password",
                "--wal-method=fetch",
                "--checkpoint=fast",
                "--no-manifest",
                "--progress"));
        words.addAll(
                programs.major() >= FIRST_WITH_BLACKHOLE
                        ? List.of("--target=blackhole")
                        : List.of("--format=tar", "--pgdata=-"));
        var exited = Amcheck.exitOf(run.directory()
                .commands(Amcheck.NICENESS)
                .runWhileActive(words, environment, Amcheck.LONGEST, line -> {
                    Amcheck.shareIn(line).ifPresent(run::progress);
                    if (line.contains("checksum verification failed")) {
                        run.found(line.substring(line.indexOf("checksum")));
                    }
                }));
        var lacksOnlyWal = exited.errors().matches("(?s).*(could not find (any )?WAL file|has already been removed).*");
        if (!exited.succeeded() && run.findings().isEmpty() && !lacksOnlyWal) {
            throw new IOException(Amcheck.errorOf(exited));
        }
    }

    private Path passwordFile() throws IOException {
        var file = run.directory().root().resolve("pgpass");
        run.host()
                .files()
                .write(
                        file,
                        Configuration.passwordFileText(
                                run.settings().cluster().databaseSettings().replicationRole(),
                                run.settings().replicationPassword()));
        return file;
    }
}
