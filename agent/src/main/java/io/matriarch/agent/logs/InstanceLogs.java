package io.matriarch.agent.logs;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.directory.DataLocation;
import io.matriarch.agent.logs.LogFormat.Kind;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.logs.LogQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds all logs of an instance and their formats, from its files alone.
 *
 * @param gaps a sentence for each log that exists, but not as a file that can be read
 */
record InstanceLogs(List<Log> logs, List<String> gaps) {

    private static final String POSTGRES = "postgres";
    private static final String STDERR = "logs/postgresql.log";
    private static final Pattern PART_OF_A_NAME = Pattern.compile("%.|[^%]+");

    /**
     * A log, which may have a rotated file too.
     *
     * @param source one of {@link LogQuery#SOURCES}
     * @param former whether it is a file that PostgreSQL's logging collector has left; there may be thousands
     */
    record Log(String name, Path path, String source, LogFormat format, boolean former) {

        /** What a bookmark has instead of its name. */
        int key() {
            return name.hashCode();
        }
    }

    static InstanceLogs of(Path instance, LogQuery query, ZoneId hostZone) throws IOException {
        var data = DataLocation.of(instance);
        var parameters = parameters(instance, data);
        var collected = ServerLog.collectorFiles(data);
        var current = new ArrayList<>(collected);
        current.add(instance.resolve(STDERR));
        var gaps = new ArrayList<String>();
        var files = new TreeSet<LogFile>();
        if (query.wants(POSTGRES)) {
            if (collected.isEmpty()) {
                foreignStderr(instance, data, parameters, gaps).ifPresent(current::add);
            }
            current.forEach(file -> files.add(LogFile.ofPostgres(instance, file)));
            formerFiles(collected, parameters, gaps).forEach(file -> files.add(LogFile.ofPostgres(instance, file)));
        }
        files.addAll(LogFile.below(instance));

        var zone = LogTimes.region(parameters.getOrDefault("log_timezone", "")).orElse(hostZone);
        var prefix = new LinePrefix(parameters.getOrDefault("log_line_prefix", "%m [%p] "), zone);
        // With several destinations each has every message.
        var repeated = collected.stream()
                .map(InstanceLogs::kindOfPostgres)
                .sorted()
                .skip(1)
                .toList();
        var logs = new ArrayList<Log>();
        for (var file : files) {
            var path = instance.resolve(file.name());
            var isPostgres = file.source().equals(POSTGRES);
            var format = isPostgres
                    ? new LogFormat(kindOfPostgres(path), zone, prefix)
                    : new LogFormat(path.endsWith("agent/agent.log") ? Kind.STAMPED : Kind.LINES, hostZone, prefix);
            if (query.wants(source(file)) && !repeated.contains(format.kind())) {
                logs.add(new Log(file.name(), path, source(file), format, isPostgres && !current.contains(path)));
            }
        }
        return new InstanceLogs(logs, gaps);
    }

    private static SortedMap<String, String> parameters(Path instance, Path data) throws IOException {
        var parameters = InheritedConfiguration.captured(instance.resolve("adopted"));
        for (var file : List.of("postgresql.conf", "postgresql.auto.conf")) {
            parameters.putAll(Configuration.valuesIn(ServerFiles.text(data.resolve(file))));
        }
        return parameters;
    }

    private static String source(LogFile file) {
        if (file.name().equals("agent/deadman.log")) {
            return "watchdog";
        }
        if (file.source().endsWith("-exporter")) {
            return "exporter";
        }
        return LogQuery.SOURCES.contains(file.source()) ? file.source() : "other";
    }

    private static Kind kindOfPostgres(Path file) {
        var name = file.toString();
        return name.endsWith(".csv") ? Kind.CSV : name.endsWith(".json") ? Kind.JSON : Kind.STDERR;
    }

    /** Until its first restart, an adopted server writes where its former supervisor told it to. */
    private static Optional<Path> foreignStderr(
            Path instance, Path data, SortedMap<String, String> parameters, List<String> gaps) {
        if (parameters.getOrDefault("log_destination", "").equals("syslog")) {
            gaps.add("PostgreSQL logs to syslog, which is not read; add stderr to log_destination");
            return Optional.empty();
        }
        try {
            var pid = ServerFiles.text(data.resolve("postmaster.pid"))
                    .lines()
                    .findFirst()
                    .orElse("");
            var process = Path.of("/proc", String.valueOf(Long.parseLong(pid)));
            if (!Files.isSameFile(process.resolve("cwd"), data)) {
                return Optional.empty();
            }
            var stderr = Files.readSymbolicLink(process.resolve("fd/2"));
            if (!Files.isRegularFile(stderr)) {
                gaps.add("PostgreSQL logs to %s, which is not read; a restart moves its log to a file"
                        .formatted(stderr));
                return Optional.empty();
            }
            return stderr.startsWith(instance.toRealPath().resolve("logs")) || isSame(stderr, instance.resolve(STDERR))
                    ? Optional.empty()
                    : Optional.of(stderr);
        } catch (IOException | NumberFormatException notRunning) {
            return Optional.empty();
        }
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        return Files.exists(other) && Files.isSameFile(one, other);
    }

    /** The files beside the collector's current ones that {@code log_filename} can have named. */
    private static List<Path> formerFiles(List<Path> current, SortedMap<String, String> parameters, List<String> gaps) {
        if (current.isEmpty()) {
            return List.of();
        }
        var template = parameters.getOrDefault("log_filename", "postgresql-%Y-%m-%d_%H%M%S.log");
        var names = new StringBuilder();
        PART_OF_A_NAME
                .matcher(template.replaceFirst("\\.log$", ""))
                .results()
                .forEach(part -> names.append(
                        switch (part.group()) {
                            case "%a", "%b" -> "[A-Z][a-z]{2}";
                            case "%A", "%B", "%Z", "%p" -> "[A-Z][A-Za-z]{1,8}";
                            case String other -> other.startsWith("%") ? "[\\d:+-]{1,10}" : Pattern.quote(other);
                        }));
        var isOurs = Pattern.compile(names + "(\\.log|\\.csv|\\.json)?").asMatchPredicate();
        var directory = current.getFirst().resolveSibling("");
        try (var files = Files.list(directory)) {
            return files.filter(file -> isOurs.test(file.getFileName().toString()))
                    .toList();
        } catch (IOException unreadable) {
            gaps.add("cannot list PostgreSQL's older logs: " + unreadable);
            return List.of();
        }
    }
}
