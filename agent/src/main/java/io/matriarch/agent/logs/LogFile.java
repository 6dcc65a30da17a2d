package io.matriarch.agent.logs;

import io.matriarch.agent.directory.DataLocation;
import io.matriarch.agent.postmaster.ServerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * A log on this node.
 *
 * @param name its path below the instance's directory
 * @param source the program that writes it, such as postgres, agent, pgbouncer or pgbackrest
 */
record LogFile(String name, String source) implements Comparable<LogFile> {

    private static final String DATA_OF_POSTGRES = "data";
    private static final String LOG_OF_POSTGRES = "logs/postgresql";
    private static final String LOGS_OF_PGBACKREST = "logs/";

    /** The readable logs of an instance. Every program writes its log in a subdirectory of the instance's directory. */
    static List<LogFile> below(Path instance) throws IOException {
        var files = new ArrayList<LogFile>();
        // On a mount point, lost+found belongs to root.
        try (var directories =
                Files.newDirectoryStream(instance, path -> Files.isDirectory(path) && Files.isReadable(path))) {
            for (var directory : directories) {
                if (!directory.endsWith(DATA_OF_POSTGRES) && !directory.endsWith("pgdata")) {
                    try (var logs = Files.newDirectoryStream(directory, LogFile::isLog)) {
                        logs.forEach(log -> files.add(of(instance.relativize(log))));
                    }
                }
            }
        }
        return files.stream().sorted().toList();
    }

    /** Those, and the current files of PostgreSQL's logging collector. */
    static List<LogFile> toShip(Path instance) throws IOException {
        var files = new TreeSet<LogFile>();
        ServerLog.collectorFiles(DataLocation.of(instance)).stream()
                .filter(Files::isReadable)
                .forEach(log -> files.add(ofPostgres(instance, log)));
        files.addAll(below(instance));
        return List.copyOf(files);
    }

    static LogFile ofPostgres(Path instance, Path log) {
        return new LogFile((log.startsWith(instance) ? instance.relativize(log) : log).toString(), "postgres");
    }

    private static boolean isLog(Path path) {
        return path.getFileName().toString().matches(".*\\.log|postgresql.*\\.(csv|json)") && Files.isReadable(path);
    }

    private static LogFile of(Path relative) {
        var name = relative.toString();
        if (name.startsWith(LOG_OF_POSTGRES)) {
            return new LogFile(name, "postgres");
        }
        var program = relative.getName(0).toString();
        return new LogFile(
                name,
                name.startsWith(LOGS_OF_PGBACKREST)
                        ? "pgbackrest"
                        // Two poolers of one instance are one source.
                        : program.equals("pgbouncer-leader") ? "pgbouncer" : program);
    }

    @Override
    public int compareTo(LogFile other) {
        return name.compareTo(other.name);
    }
}
