package io.matriarch.agent.parameter;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates parameters with {@code postgres -C}, which reads them as a start would. It starts nothing, and does not
 * affect a running server.
 */
public final class ParameterCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ParameterCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern MESSAGE = Pattern.compile("(LOG|FATAL|ERROR|HINT|DETAIL):  (.*)");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

    private final Path directory;
    private final ServerFiles files;
    private final ProgramRunner commands;

    /** @param directory for a temporary file */
    public ParameterCheck(Path directory, ServerFiles files, ProgramRunner commands) {
        this.directory = directory;
        this.files = files;
        this.commands = commands;
    }

    /** The parameters that PostgreSQL rejects, with its reasons. */
    SortedMap<String, String> refused(SortedMap<String, String> parameters, Programs programs) {
        var refused = new TreeMap<String, String>();
        var left = new TreeMap<>(parameters);
        // PostgreSQL reports unknown names before it checks any value.
        while (!left.isEmpty()) {
            var found = complaints(left, programs);
            refused.putAll(found);
            if (!left.keySet().removeAll(found.keySet())) {
                break;
            }
        }
        return refused;
    }

    private SortedMap<String, String> complaints(SortedMap<String, String> parameters, Programs programs) {
        var file = directory.resolve("parameters.conf");
        try {
            var lines = new ArrayList<String>();
            parameters.forEach((name, value) -> lines.add(name + " = " + Quoting.setting(value)));
            files.updateWithoutSync(file, String.join("\n", lines) + "\n");
            var words = List.of(
                    programs.of("postgres").toString(),
                    "-D",
                    directory.toString(),
                    "-c",
                    "config_file=" + file,
                    "-c",
                    "lc_messages=C",
                    "-C",
                    "max_connections");
            return switch (commands.run(words, TIMEOUT)) {
                case ProgramRunner.Result.Exited exited when exited.succeeded() -> new TreeMap<>();
                case ProgramRunner.Result.Exited exited -> complaintsIn(exited.errors(), parameters.keySet());
                case ProgramRunner.Result.TimedOut(var program) -> unknown(program + " timed out");
                case ProgramRunner.Result.NotStarted(var why) -> unknown(why);
            };
        } catch (IOException e) {
            return unknown(String.valueOf(e.getMessage()));
        } finally {
            discard(file);
        }
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", file, e.getMessage());
        }
    }

    /** The next start then shows whether they are valid. */
    private static SortedMap<String, String> unknown(String why) {
        LOG.warn("cannot validate the declared parameters with PostgreSQL: {}", why);
        return new TreeMap<>();
    }

    /** The errors in {@code output} by parameter, each with the hint that follows it. */
    static SortedMap<String, String> complaintsIn(String output, Collection<String> names) {
        var complaints = new TreeMap<String, String>();
        var last = Optional.<String>empty();
        for (var line : output.lines().toList()) {
            var message = MESSAGE.matcher(line);
            if (!message.find()) {
                continue;
            }
            var text = message.group(2).replaceFirst(" in file \".*", "");
            if (message.group(1).equals("HINT") || message.group(1).equals("DETAIL")) {
                last.ifPresent(name -> complaints.merge(name, text, (before, hint) -> before + "; " + hint));
            } else {
                last = named(text, names);
                last.ifPresent(name -> complaints.putIfAbsent(name, text));
            }
        }
        return complaints;
    }

    private static Optional<String> named(String text, Collection<String> names) {
        return QUOTED.matcher(text)
                .results()
                .map(quoted -> quoted.group(1))
                .flatMap(word -> names.stream().filter(word::equalsIgnoreCase))
                .findFirst();
    }

    /** The {@code parameters} that an error names, directly or by a library; all if it names none. */
    static Collection<String> namedIn(String reason, SortedMap<String, String> parameters) {
        var quoted = QUOTED.matcher(reason).results().map(one -> one.group(1)).toList();
        var named = parameters.entrySet().stream()
                .filter(entry ->
                        quoted.contains(entry.getKey()) || Libraries.names(entry.getKey(), entry.getValue(), quoted))
                .map(Map.Entry::getKey)
                .toList();
        return named.isEmpty() ? parameters.keySet() : named;
    }

    /** The reason in a log of a start that failed, in one line. */
    static String reasonIn(String log) {
        return log.lines()
                .map(MESSAGE::matcher)
                .filter(message -> message.find() && message.group(1).equals("FATAL"))
                .map(message -> message.group(2))
                .findFirst()
                .orElseGet(() -> log.strip().replaceAll("\\s+", " "));
    }
}
