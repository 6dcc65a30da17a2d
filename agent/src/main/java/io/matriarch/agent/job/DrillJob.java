package io.matriarch.agent.job;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.recovery.BackupRecovery;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.Periodic;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Restores from one repository to the present, and checks the copy. */
record DrillJob(JobRun run, SideJob.Drill drill) {

    private static final Duration ASSERTION_TIMEOUT = Duration.ofHours(1);

    void perform() throws IOException {
        var directory = run.directory();
        var repositories = run.host().sources().repositories().of(run.settings(), Optional.of(drill));
        new JobRestore(run, Amcheck.NICENESS).toPresent(repositories, drill.oldest());
        var server = new JobServer(run, Amcheck.NICENESS);
        verifyChecksums(server.programs());
        server.startPrivate();
        moveAmcheck(server);
        Periodic.during(
                () -> {
                    new Amcheck(
                                    run,
                                    server.programs(),
                                    Objects.requireNonNull(directory.socket().getParent()),
                                    JobDirectory.PORT,
                                    false)
                            .check("--install-missing", "--parent-check");
                    for (var number = 1; number <= drill.assertions().size(); number++) {
                        run.begin("assertions");
                        test(server, number);
                    }
                },
                () -> BackupRecovery.requireReserve(directory.root(), directory.reserveBytes()));
    }

    /**
     * Moves amcheck out of any schema in which users could have put functions of the same names. pg_amcheck creates it
     * where it is missing.
     */
    private void moveAmcheck(JobServer server) throws IOException {
        var databases = new AllDatabases(
                server.programs(),
                run.directory().commands(Amcheck.NICENESS),
                Objects.requireNonNull(run.directory().socket().getParent()),
                JobDirectory.PORT,
                ASSERTION_TIMEOUT);
        for (var database : databases.names()) {
            if (!databases
                    .run(database, "SELECT 1 FROM pg_extension WHERE extname = 'amcheck'")
                    .isEmpty()) {
                databases.run(database, AmcheckExtension.CREATE);
            }
        }
    }

    private void verifyChecksums(Programs programs) throws IOException {
        run.begin("checksums");
        var words = List.of(
                programs.of("pg_checksums").toString(),
                "--check",
                "--progress",
                "--pgdata=" + run.directory().data());
        var exited = Amcheck.exitOf(run.directory()
                .commands(Amcheck.NICENESS)
                .runWhileActive(words, Amcheck.LONGEST, line -> {
                    Amcheck.shareIn(line).ifPresent(run::progress);
                    // Half of the findings are left for pg_amcheck, which names the relations.
                    if (line.contains("checksum verification failed")
                            && run.findings().size() < JobResult.MOST_FINDINGS / 2) {
                        run.found(line.replace("pg_checksums: error: ", "")
                                .replace(run.directory().data() + "/", ""));
                    }
                }));
        if (!exited.succeeded()
                && run.findings().isEmpty()
                && !exited.errors().contains("data checksums are not enabled")) {
            throw new IOException(Amcheck.errorOf(exited));
        }
    }

    private void test(JobServer server, int number) {
        var assertion = drill.assertions().get(number - 1);
        var name = "assertion %d in database %s"
                .formatted(number, assertion.database().value());
        var database = assertion.database().value();
        var reader = "matriarch_drill_%s_%d".formatted(run.directory().id(), number);
        try (var owner = server.connect(database, SuperuserSession.CATALOG_ONLY);
                var sql = server.connectAs(
                        reader,
                        database,
                        " -c default_transaction_read_only=on -c statement_timeout=" + ASSERTION_TIMEOUT.toMillis())) {
            owner.values(ASSERTION_TIMEOUT, createReader(reader));
            sql.values(ASSERTION_TIMEOUT, SuperuserSession.USE_DATABASE_SEARCH_PATH);
            // As a scalar subquery it cannot return more than one value.
            var query =
                    "SELECT (\n%s\n) IS TRUE".formatted(assertion.sql().strip().replaceFirst(";$", ""));
            if (!sql.values(ASSERTION_TIMEOUT.plusMinutes(1), query).equals(List.of("t"))) {
                run.found("%s is not true: %s".formatted(name, assertion.sql()));
            }
        } catch (IOException e) {
            run.found("%s failed: %s".formatted(name, e.getMessage()));
        }
    }

    /**
     * An assertion can reach users' views and functions, and a superuser of the copy could reach the files of the running server. So it
     * runs as a role of the copy alone, which reads the tables of one database. pg_read_all_data would also read the password verifiers.
     */
    private static String createReader(String name) {
        return "DO " + Quoting.literal("""
            DECLARE
                reader text := %s;
                name text;
            BEGIN
                EXECUTE format('CREATE ROLE %%I LOGIN BYPASSRLS', reader);
                EXECUTE format('ALTER ROLE %%I SET session_replication_role = replica', reader); -- no login trigger fires
                EXECUTE format('ALTER DATABASE %%I CONNECTION LIMIT -1', current_database());
                EXECUTE format('GRANT CONNECT ON DATABASE %%I TO %%I', current_database(), reader);
                FOR name IN SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema' LOOP
                    EXECUTE format('GRANT USAGE ON SCHEMA %%I TO %%I', name, reader);
                    EXECUTE format('GRANT SELECT ON ALL TABLES IN SCHEMA %%I TO %%I', name, reader);
                    EXECUTE format('GRANT SELECT ON ALL SEQUENCES IN SCHEMA %%I TO %%I', name, reader);
                END LOOP;
            END""".formatted(Quoting.literal(name)));
    }
}
