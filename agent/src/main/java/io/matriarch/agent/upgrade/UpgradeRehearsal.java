package io.matriarch.agent.upgrade;

import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.directory.WalVolume;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds, while the server runs, what would make a major upgrade fail; and prepares the data directory that pg_upgrade is to fill. */
final class UpgradeRehearsal {

    /** Before this version pg_upgrade carries no logical slot over. */
    private static final int FIRST_WITH_SLOT_MIGRATION = 17;

    private final ServerSettings settings;
    private final UpgradeDirectories directories;
    private final UpgradePrograms programs;
    private final UpgradeQueries queries;
    private final UpgradeWalArchiving archiving;
    private final ServerFiles files;
    private final int from;

    UpgradeRehearsal(
            ServerSettings settings,
            UpgradeDirectories directories,
            UpgradePrograms programs,
            UpgradeQueries queries,
            UpgradeWalArchiving archiving,
            ServerFiles files,
            int from) {
        this.settings = settings;
        this.directories = directories;
        this.programs = programs;
        this.queries = queries;
        this.archiving = archiving;
        this.files = files;
        this.from = from;
    }

    /**
     * On every member. Reports all that it finds at once.
     *
     * @param dropped the parameters in postgresql.conf that the new version will not get
     */
    StepResult check(List<String> warnings, Set<String> dropped) throws IOException {
        var fresh = programs.fresh();
        var problems = new ArrayList<String>();
        Stream.of("pg_upgrade", "pg_dump", "pg_dumpall", "pg_ctl", "psql", "vacuumdb")
                .filter(program -> !Files.isExecutable(fresh.of(program)))
                .forEach(program -> problems.add(fresh.of(program) + " is missing"));
        if (problems.isEmpty() && !programs.dumpsSafely()) {
            problems.add(
                    "with %s, an owner can run any code as the superuser (CVE-2025-8715); install the latest minor release"
                            .formatted(fresh.of("pg_dump")));
        }
        var extensions = new TreeSet<String>();
        for (var database : queries.databases()) {
            extensions.addAll(queries.column(database, "SELECT extname FROM pg_catalog.pg_extension"));
        }
        extensions.stream()
                .filter(name -> !fresh.hasExtension(name))
                .forEach(name -> problems.add(
                        "the extension %s is not installed for PostgreSQL %s".formatted(name, fresh.major())));
        problems.addAll(configurationProblems(dropped));
        problems.addAll(archiving.problems(UpgradeSettings.of(queries).configured()));
        if (!problems.isEmpty()) {
            return StepResult.failed(UpgradeStep.CHECK, String.join("; ", problems));
        }
        var notes = new ArrayList<>(warnings);
        MemberSettings.delay(settings)
                .ifPresent(_ -> notes.add("a delayed standby cannot be linked: it will be cloned"));
        if (MemberSettings.isNostream(settings)) {
            notes.add("a nostream standby is not waited for: expect it to be cloned");
        }
        return StepResult.done(UpgradeStep.CHECK, notes);
    }

    /** With {@code -C} the new server reads postgresql.conf and the ALTER SYSTEM settings, and changes nothing. */
    private List<String> configurationProblems(Set<String> dropped) throws IOException {
        var file = "--config-file=" + configurationWithout(dropped);
        try {
            programs.run("postgres", List.of("-D", directories.data().toString(), "-C", "max_connections", file));
            return List.of();
        } catch (IOException rejected) {
            return List.of("PostgreSQL %s rejects the configuration: %s"
                    .formatted(programs.fresh().major(), rejected.getMessage()));
        }
    }

    /** postgresql.conf, or a copy of it with the same line numbers. */
    private Path configurationWithout(Set<String> dropped) throws IOException {
        var file = directories.data().resolve("postgresql.conf");
        if (dropped.isEmpty()) {
            return file;
        }
        var copy = directories.work().resolve("postgresql.conf");
        files.write(
                copy,
                Files.readString(file)
                        .lines()
                        .map(line -> dropped.contains(line.split(" = ", 2)[0]) ? "" : line)
                        .collect(Collectors.joining("\n", "", "\n")));
        return copy;
    }

    /** The dry run, on the primary. */
    StepResult rehearse(Path serverSockets, String stamp, List<String> trusted, List<String> earlierNotes)
            throws IOException {
        directories.endPrograms();
        directories.delete(directories.fresh());
        directories.delete(directories.scratch());
        var old = UpgradeSettings.of(queries);
        var lostSlots = lostSlots();
        planDumps(old);
        var added = addedParameters(old);
        var parameters = old.carried();
        parameters.putAll(added);
        programs.initdb(
                directories.fresh(), new WalVolume(directories.data(), files).create(settings, stamp), old.running());
        configure(directories.fresh(), parameters);
        store(added);
        programs.check(settings.cluster().port());
        var code = new UntrustedCode(trusted);
        try {
            programs.initdb(directories.scratch(), Optional.empty(), old.running());
            configure(directories.scratch(), parameters);
            requireBackupSupport();
            var server = List.of(
                    "--host=" + serverSockets,
                    "--port=" + settings.cluster().port(),
                    "--username=" + Configuration.SUPERUSER);
            var scripts = new CheckedSchema(queries, programs, server, directories.scratch()).dump(code);
            code.requireNone(settings.instance().cluster(), programs.fresh().major());
            restoreSchema(scripts);
        } finally {
            directories.endPrograms();
            directories.delete(directories.scratch());
        }
        // Both leave less to write while clients wait.
        programs.sync(directories.fresh());
        queries.execute(Configuration.SUPERUSER, "CHECKPOINT");
        archiving.requireWorking(queries, old.running());
        var subscriptions = new UpgradeSubscriptions(queries, from);
        var notes = new ArrayList<>(subscriptions.notesBefore());
        notes.addAll(earlierNotes);
        added.forEach((name, value) ->
                notes.add("the new parameter %s will be %s on every member, unless pg_parameters sets it"
                        .formatted(name, value)));
        UpgradeLockTable.of(old::number).note(from, programs.fresh().major()).ifPresent(notes::add);
        return new StepResult(
                UpgradeStep.REHEARSE,
                Optional.empty(),
                notes,
                lostSlots,
                Optional.empty(),
                Optional.empty(),
                Optional.of(subscriptions.losingPosition()));
    }

    private void planDumps(UpgradeSettings old) throws IOException {
        var locks = UpgradeLockTable.of(old::number);
        var tables = UpgradeLockTable.countTables(queries);
        locks.requireCapacity(
                tables,
                queries.number(
                        "SELECT count(DISTINCT concat_ws(' ', locktype, database, relation, transactionid, objid)) FROM pg_catalog.pg_locks WHERE NOT fastpath AND mode <> 'SIReadLock'"));
        // A job opens its next connection before it closes the last.
        var most = Math.clamp(
                old.number("max_connections") / 2, 1, Runtime.getRuntime().availableProcessors());
        directories.storeJobs(locks.jobs(tables, most));
    }

    private SortedMap<String, String> addedParameters(UpgradeSettings old) throws IOException {
        return old.added(
                programs.newParameters(),
                Math.toIntExact(queries.number("SELECT count(*) FROM pg_catalog.pg_subscription")),
                queries.column(
                        Configuration.SUPERUSER,
                        "SELECT DISTINCT plugin FROM pg_catalog.pg_replication_slots WHERE plugin IS NOT NULL ORDER BY 1"));
    }

    private static void configure(Path data, SortedMap<String, String> parameters) throws IOException {
        Files.writeString(
                data.resolve("postgresql.conf"), InheritedConfiguration.lines(parameters), StandardOpenOption.APPEND);
    }

    private void store(SortedMap<String, String> added) throws IOException {
        var all = UpgradeSettings.storedIn(directories.data());
        all.putAll(added);
        files.write(directories.fresh().resolve(UpgradeSettings.FILE), InheritedConfiguration.lines(all));
    }

    /** @throws IOException for a slot on which pg_upgrade would fail after the shutdown */
    private List<String> lostSlots() throws IOException {
        var slots = queries.pairs("""
                SELECT slot_name, CASE WHEN slot_type = 'physical' THEN 'physical' WHEN active THEN 'logical' ELSE 'idle' END
                FROM pg_catalog.pg_replication_slots WHERE NOT temporary""");
        settings.members().forEach(member -> slots.remove(member.instance().slotName()));
        slots.remove(SitePair.SLOT);
        var lost = new ArrayList<String>();
        for (var slot : slots.entrySet()) {
            if (slot.getValue().equals("physical")) {
                lost.add(slot.getKey() + " (physical)");
            } else if (from < FIRST_WITH_SLOT_MIGRATION) {
                lost.add(slot.getKey() + " (logical)");
            } else if (slot.getValue().equals("idle")) {
                throw new IOException(
                        "the logical slot %s has no consumer, and pg_upgrade fails unless it has consumed all WAL; connect its consumer or drop it"
                                .formatted(slot.getKey()));
            }
        }
        return lost;
    }

    /** A pgBackRest that does not know the new version could archive nothing. */
    private void requireBackupSupport() throws IOException {
        if (settings.cluster().sidecars().backups().isEmpty()) {
            return;
        }
        var repository = directories.scratch().resolve("repository");
        try {
            programs.output(List.of(
                    BackrestFiles.PROGRAM,
                    "--no-config",
                    "--stanza=rehearsal",
                    "--pg1-path=" + directories.scratch(),
                    "--repo1-path=" + repository,
                    "--lock-path=" + repository.resolve("lock"),
                    "--log-level-file=off",
                    "--no-online",
                    "stanza-create"));
        } catch (IOException unsupported) {
            throw new IOException(
                    "pgBackRest cannot back up PostgreSQL %s; install a version that can: %s"
                            .formatted(programs.fresh().major(), unsupported.getMessage()),
                    unsupported);
        }
    }

    /** Finds what {@code pg_upgrade --check} does not, such as a view on a catalog column that is gone. */
    private void restoreSchema(List<CheckedSchema.Script> scripts) throws IOException {
        var scratch = directories.scratch();
        Files.write(
                scratch.resolve("postgresql.conf"),
                List.of(
                        "listen_addresses = ''",
                        "port = " + UpgradePrograms.PORT,
                        "unix_socket_directories = "
                                + Quoting.setting(programs.sockets().toString()),
                        "fsync = off",
                        UpgradePrograms.NO_BACKGROUND_WORKERS,
                        "autovacuum = off"),
                StandardOpenOption.APPEND);
        var log = scratch.resolve("server.log");
        try {
            programs.run("pg_ctl", List.of("start", "--wait", "--pgdata=" + scratch, "--log=" + log));
        } catch (IOException failed) {
            throw Files.exists(log)
                    ? new IOException(
                            "the new version does not start: " + String.join("; ", UpgradeErrors.inFile(log)), failed)
                    : failed;
        }
        for (var script : scripts) {
            restore(script.database(), script.dump());
        }
        programs.run("pg_ctl", List.of("stop", "--wait", "--mode=immediate", "--pgdata=" + scratch));
    }

    private void restore(String database, UpgradeSchemaDump dump) throws IOException {
        try {
            programs.run(
                    "psql",
                    List.of(
                            "--no-psqlrc",
                            "--dbname=" + database,
                            "--quiet",
                            "--set=VERBOSITY=terse",
                            "--set=ON_ERROR_STOP=1",
                            "--host=" + programs.sockets(),
                            "--port=" + UpgradePrograms.PORT,
                            "--username=" + Configuration.SUPERUSER,
                            "--file=" + dump.file()));
        } catch (IOException failed) {
            var error = String.valueOf(failed.getMessage());
            throw new IOException(
                    "the schema cannot be restored on PostgreSQL %s: %s%s"
                            .formatted(
                                    programs.fresh().major(),
                                    error.replaceFirst(".*ERROR: ", ""),
                                    dump.objectIn(error).map(" (%s)"::formatted).orElse("")),
                    failed);
        }
    }
}
