package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.directory.RestoredData;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.SystemIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the state of a data directory. It starts nothing and changes nothing. */
public final class DataInspection {

    private static final Duration CONTROLDATA_TIMEOUT = Duration.ofSeconds(10);

    private final Path data;
    private final ProgramRunner commands;
    private final Rewind rewind;
    private final Function<Optional<Integer>, Programs.Search> programs;
    private volatile @Nullable Known known;

    public DataInspection(
            Path data, ProgramRunner commands, Rewind rewind, Function<Optional<Integer>, Programs.Search> programs) {
        this.data = data;
        this.commands = commands;
        this.rewind = rewind;
        this.programs = programs;
    }

    public static DataInspection of(Home home, OsAccount account) {
        var commands = new ProgramRunner(account, home.directory());
        return new DataInspection(
                home.data(),
                commands,
                new Rewind(commands, new ServerFiles(account), home.data()),
                version -> Programs.find(home.binDirectories(), version));
    }

    /** pg_control with its modification time. */
    private record Known(FileTime modified, ControlFile control) {}

    public DataDirectory inspect() {
        try {
            if (isAbsent()) {
                return new DataDirectory.Absent();
            }
            if (rewind.wasInterrupted()) {
                return new DataDirectory.Unusable("pg_rewind was interrupted");
            }
            var version = version();
            if (version.isEmpty()) {
                return new DataDirectory.Unusable("PG_VERSION is missing");
            }
            var control = control();
            return new DataDirectory.Present(
                    control.system(),
                    WalFiles.newestOnDisk(data, control.timeline()),
                    control.checkpointTimeline(),
                    Files.exists(data.resolve("standby.signal")),
                    control.isCleanlyShutDown(),
                    control.redo(),
                    version.get(),
                    RestoredData.madeBy(data));
        } catch (IOException e) {
            return new DataDirectory.Unusable(String.valueOf(e.getMessage()));
        }
    }

    /** The system identifier; empty without a usable data directory. */
    public Optional<SystemIdentifier> system() {
        return inspect() instanceof DataDirectory.Present present ? Optional.of(present.system()) : Optional.empty();
    }

    /** The major version in PG_VERSION; empty without a data directory. */
    public Optional<Integer> version() {
        try {
            return Optional.of(Integer.parseInt(
                    Files.readString(data.resolve("PG_VERSION")).strip()));
        } catch (IOException | NumberFormatException none) {
            return Optional.empty();
        }
    }

    /** Reads pg_control. If that needs pg_controldata, it is run again only after the file has changed. */
    public ControlFile control() throws IOException {
        var file = data.resolve("global").resolve("pg_control");
        var direct = ControlBytes.read(file);
        if (direct.isPresent()) {
            return direct.get();
        }
        var modified = Files.getLastModifiedTime(file);
        var last = known;
        if (last != null && last.modified().equals(modified)) {
            return last.control();
        }
        var control = readControl();
        known = new Known(modified, control);
        return control;
    }

    private ControlFile readControl() throws IOException {
        return switch (programs.apply(version())) {
            case Programs.Search.Missing(var where) -> throw new IOException(where);
            case Programs.Search.Found(var found) -> {
                var words = List.of(found.of("pg_controldata").toString(), data.toString());
                yield switch (commands.run(words, CONTROLDATA_TIMEOUT)) {
                    case ProgramRunner.Result.Exited exited when exited.succeeded() -> parsed(exited.output());
                    case ProgramRunner.Result.Exited exited -> throw new IOException(exited.errors());
                    case ProgramRunner.Result.TimedOut(var program) -> throw new IOException(program + " timed out");
                    case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
                };
            }
        };
    }

    private static ControlFile parsed(String output) throws IOException {
        try {
            return ControlFile.parse(output);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private boolean isAbsent() throws IOException {
        if (!Files.exists(data)) {
            return true;
        }
        try (var entries = Files.newDirectoryStream(data)) {
            return !entries.iterator().hasNext();
        }
    }
}
