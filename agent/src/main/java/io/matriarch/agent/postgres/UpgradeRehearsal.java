package io.matriarch.agent.postgres;

import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds, while the server runs, what would make a major upgrade fail; and prepares the data directory that pg_upgrade is to fill. */
final class UpgradeRehearsal {

    /** Before this version pg_upgrade carries no logical slot over. */
    private static final int FIRST_WITH_SLOT_MIGRATION = 17;

    private static final String SETTINGS = """
            SELECT name, setting FROM pg_catalog.pg_settings
            UNION ALL SELECT 'wal_segment_mb', (setting::bigint >> 20)::text FROM pg_catalog.pg_settings WHERE name = 'wal_segment_size'
            UNION ALL SELECT one.* FROM pg_catalog.pg_database, LATERAL (VALUES
                ('encoding', pg_catalog.pg_encoding_to_char(encoding)::text), ('collate', datcollate::text), ('ctype', datctype::text)) one
            WHERE datname = 'template0'""";

    private final ServerSettings settings;
    private final UpgradeDirectories directories;
    private final UpgradePrograms programs;
    private final UpgradeQueries queries;
    private final ServerFiles files;
    private final int from;

    UpgradeRehearsal(
            ServerSettings settings,
            UpgradeDirectories directories,
            UpgradePrograms programs,
            UpgradeQueries queries,
            ServerFiles files,
            int from) {
        this.settings = settings;
        this.directories = directories;
        this.programs = programs;
        this.queries = queries;
        this.files = files;
        this.from = from;
    }

    /** On every member. Reports all that it finds at once. */
    StepResult check(List<String> warnings) throws IOException {
        var fresh = programs.fresh();
        var problems = new ArrayList<String>();
        Stream.of("pg_upgrade", "pg_dumpall", "pg_ctl", "psql", "vacuumdb")
                .filter(program -> !Files.isExecutable(fresh.of(program)))
                .forEach(program -> problems.add(fresh.of(program) + " is missing"));
        var extensions = new TreeSet<String>();
        for (var database : queries.databases()) {
            extensions.addAll(queries.column(database, "SELECT extname FROM pg_catalog.pg_extension"));
        }
        extensions.stream()
                .filter(name -> !fresh.hasExtension(name))
                .forEach(name -> problems.add(
                        "the extension %s is not installed for PostgreSQL %s".formatted(name, fresh.major())));
        problems.addAll(configurationProblems());
        if (!problems.isEmpty()) {
            return StepResult.failed(UpgradeStep.CHECK, String.join("; ", problems));
        }
        var notes = new ArrayList<>(warnings);
        settings.delay().ifPresent(_ -> notes.add("a delayed standby cannot be linked: it will be cloned"));
        return StepResult.done(UpgradeStep.CHECK, notes);
    }

    /** With {@code -C} the new server reads postgresql.conf and the ALTER SYSTEM settings, and changes nothing. */
    private List<String> configurationProblems() {
        try {
            programs.run("postgres", List.of("-D", directories.data().toString(), "-C", "max_connections"));
            return List.of();
        } catch (IOException rejected) {
            return List.of("PostgreSQL %s rejects the configuration: %s"
                    .formatted(programs.fresh().major(), rejected.getMessage()));
        }
    }

    /** On the primary. */
    StepResult rehearse(Path serverSockets, String stamp) throws IOException {
        directories.endPrograms();
        directories.delete(directories.fresh());
        directories.delete(directories.scratch());
        var running = queries.pairs(SETTINGS);
        var lostSlots = lostSlots();
        programs.initdb(directories.fresh(), new WalVolume(files).create(settings, stamp), running);
        programs.check(settings.cluster().port());
        try {
            programs.initdb(directories.scratch(), Optional.empty(), running);
            requireBackupSupport();
            restoreSchema(serverSockets);
        } finally {
            directories.endPrograms();
            directories.delete(directories.scratch());
        }
        // Both leave less to write while clients wait.
        programs.sync(directories.fresh());
        queries.execute(Configuration.SUPERUSER, "CHECKPOINT");
        var notes = new UpgradeSubscriptions(queries, from).notesBefore();
        return new StepResult(UpgradeStep.REHEARSE, Optional.empty(), notes, lostSlots, Optional.empty());
    }

    /** @throws IOException for a slot on which pg_upgrade would fail after the shutdown */
    private List<String> lostSlots() throws IOException {
        var slots = queries.pairs("""
                SELECT slot_name, CASE WHEN slot_type = 'physical' THEN 'physical' WHEN active THEN 'logical' ELSE 'idle' END
                FROM pg_catalog.pg_replication_slots WHERE NOT temporary""");
        settings.members().forEach(member -> slots.remove(member.instance().slotName()));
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
        if (settings.cluster().around().backups().isEmpty()) {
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
    private void restoreSchema(Path serverSockets) throws IOException {
        var scratch = directories.scratch();
        var dump = scratch.resolve("schema.sql");
        programs.run(
                "pg_dumpall",
                List.of(
                        "--schema-only",
                        "--no-role-passwords",
                        "--no-tablespaces",
                        "--no-subscriptions",
                        "--no-sync",
                        "--host=" + serverSockets,
                        "--port=" + settings.cluster().port(),
                        "--username=" + Configuration.SUPERUSER,
                        "--file=" + dump));
        // Byte for byte: databases may have different encodings.
        var script = Files.readString(dump, StandardCharsets.ISO_8859_1);
        Files.writeString(dump, script.replaceFirst("(?m)^CREATE ROLE postgres;$", ""), StandardCharsets.ISO_8859_1);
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
                            "the new version does not start: " + ParameterCheck.reasonIn(Files.readString(log)), failed)
                    : failed;
        }
        try {
            programs.run(
                    "psql",
                    List.of(
                            "--no-psqlrc",
                            "--quiet",
                            "--set=ON_ERROR_STOP=1",
                            "--host=" + programs.sockets(),
                            "--port=" + UpgradePrograms.PORT,
                            "--username=" + Configuration.SUPERUSER,
                            "--file=" + dump));
        } catch (IOException failed) {
            throw new IOException(
                    "the schema cannot be restored on PostgreSQL %s: %s"
                            .formatted(
                                    programs.fresh().major(),
                                    String.valueOf(failed.getMessage()).replaceFirst(".*ERROR: ", "")),
                    failed);
        }
        programs.run("pg_ctl", List.of("stop", "--wait", "--mode=immediate", "--pgdata=" + scratch));
    }
}
