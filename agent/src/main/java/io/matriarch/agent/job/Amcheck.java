package io.matriarch.agent.job;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ShortLines;
import io.matriarch.protocol.job.JobResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs pg_amcheck on all databases of a server, and tells damage from errors that say nothing about the data. */
record Amcheck(JobRun run, Programs programs, Path sockets, int port, boolean isInUse) {

    static final String APPLICATION = "matriarch-check";
    static final int NICENESS = 19;

    /** The limit without any progress. pg_amcheck shows none within one relation. */
    static final Duration LONGEST = Duration.ofDays(7);

    private static final int LONGEST_LINE = 4_096;
    private static final Pattern ENTRY = Pattern.compile("(heap table|btree index) \"");
    private static final Pattern PERCENT = Pattern.compile("\\((\\d+)%\\)");

    /** In verbose mode an error has its SQLSTATE. */
    private static final Pattern ERROR = Pattern.compile(":\\s+(?:ERROR|FATAL):\\s+([0-9A-Z]{5}): (.*)");

    /** An undefined name in the function of an index, which pg_amcheck calls with an empty search_path. */
    private static final Pattern UNDEFINED_NAME =
            Pattern.compile("(?m)^btree index .*\\n\\s+ERROR:\\s+42(883|P01|704):");

    /** data_corrupted, index_corrupted, io_error and undefined_file. */
    private static final List<String> DAMAGE = List.of("XX001", "XX002", "58030", "58P01");

    /** A library that an index needs is missing with the same SQLSTATE as a relation's file. */
    private static boolean isDamage(String state, String message) {
        return DAMAGE.contains(state)
                && !message.startsWith("could not access file")
                && !message.startsWith("could not load library");
    }

    /** @param unchecked the relations whose check failed for another reason, such as a recovery conflict */
    record Report(List<String> damage, List<String> unchecked) {

        /** @param isInUse whether relations may have been dropped meanwhile */
        static Report parse(String output, boolean isInUse) {
            var report = new Report(new ArrayList<>(), new ArrayList<>());
            for (var entry : output.split("(?m)^(?=heap table \"|btree index \")", -1)) {
                var text = entry.lines().limit(2).map(String::strip).collect(Collectors.joining(" "));
                var error = ERROR.matcher(text);
                if (!text.startsWith("heap table") && !text.startsWith("btree index")) {
                    continue;
                }
                if (!error.find()) {
                    (text.contains("\", block ") ? report.damage : report.unchecked).add(text);
                } else if (!isInUse || !error.group(2).startsWith("could not open relation with OID")) {
                    (isDamage(error.group(1), error.group(2)) ? report.damage : report.unchecked)
                            .add(text.substring(0, error.start()) + ": " + error.group(2));
                }
            }
            return report;
        }
    }

    /** @throws IOException if it has found no damage, but has not checked everything; a relation that was dropped meanwhile does not count */
    void check(String... options) throws IOException {
        var skipped = new AtomicReference<>(Optional.<String>empty());
        var thorough = execute(
                Stream.concat(Stream.of(options), Stream.of("--heapallindexed")).toList(), skipped);
        var triesAgain = UNDEFINED_NAME.matcher(thorough.output()).find()
                && Report.parse(thorough.output(), isInUse).damage().isEmpty();
        var exited = triesAgain ? execute(List.of(options), skipped) : thorough;
        var report = Report.parse(exited.output(), isInUse);
        report.damage().forEach(run::found);
        var incomplete = report.unchecked().stream()
                .findFirst()
                .or(skipped::get)
                .or(() -> Optional.of(errorOf(exited))
                        .filter(_ -> !exited.succeeded()
                                && (exited.code() != 2 || exited.output().isBlank())));
        if (report.damage().isEmpty() && incomplete.isPresent()) {
            throw new IOException("pg_amcheck has not checked everything: " + incomplete.get());
        }
    }

    private ProgramRunner.Result.Exited execute(List<String> options, AtomicReference<Optional<String>> skipped)
            throws IOException {
        run.begin("amcheck");
        var words = new ArrayList<>(List.of(
                programs.of("pg_amcheck").toString(),
                "--host=" + sockets,
                "--port=" + port,
                "--username=" + Configuration.SUPERUSER,
                "--no-password",
                "--all",
                "--on-error-stop",
                "--verbose",
                "--progress"));
        words.addAll(options);
        var environment = new TreeMap<String, String>();
        environment.put("PGAPPNAME", APPLICATION);
        environment.put(
                "PGOPTIONS",
                SuperuserSession.SUPERUSER_OPTIONS
                        + " -c log_min_messages=warning -c log_statement=none -c log_duration=off -c log_min_duration_statement=-1"
                        + " -c lc_messages=C -c client_connection_check_interval=1s -c session_replication_role=replica -c ignore_checksum_failure=off -c zero_damaged_pages=off"
                        + (programs.major() >= 17 ? " -c transaction_timeout=0" : ""));
        var kept = new StringBuilder();
        var exited = exitOf(run.directory().commands(NICENESS).stream(
                words, environment, LONGEST, output -> condense(output, isInUse, kept), line -> {
                    shareIn(line).ifPresent(run::progress);
                    if (line.contains("skipping database")) {
                        skipped.set(Optional.of(line));
                    }
                }));
        return new ProgramRunner.Result.Exited(exited.code(), kept.toString(), exited.errors());
    }

    /** Keeps the first entries of each kind, so that the errors of many partitions cannot hide damage. */
    static void condense(InputStream output, boolean isInUse, StringBuilder kept) throws IOException {
        var counts = new HashMap<List<Boolean>, Integer>();
        var lines = ShortLines.of(output, LONGEST_LINE);
        for (var line = lines.readLine(); line != null; ) {
            var next = lines.readLine();
            var entry = line + "\n" + (next == null || ENTRY.matcher(next).lookingAt() ? "" : next + "\n");
            if (ENTRY.matcher(line).lookingAt()) {
                var report = Report.parse(entry, isInUse);
                var kind = List.of(
                        report.damage().isEmpty(),
                        report.unchecked().isEmpty(),
                        UNDEFINED_NAME.matcher(entry).find());
                if (counts.merge(kind, 1, Integer::sum) <= JobResult.MOST_FINDINGS) {
                    kept.append(entry);
                }
            }
            line = next;
        }
    }

    /** The completed fraction, from the last percentage in a line of {@code --progress}. */
    static Optional<Double> shareIn(String line) {
        return PERCENT.matcher(line)
                .results()
                .reduce((_, last) -> last)
                .map(percent -> Double.parseDouble(percent.group(1)) / 100);
    }

    static ProgramRunner.Result.Exited exitOf(ProgramRunner.Result ran) throws IOException {
        return switch (ran) {
            case ProgramRunner.Result.Exited exited -> exited;
            case ProgramRunner.Result.TimedOut(var program) ->
                throw new IOException(program + " was cancelled, or timed out");
            case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
        };
    }

    static String errorOf(ProgramRunner.Result.Exited exited) {
        return exited.errors()
                .lines()
                .filter(line -> line.contains("error:") || line.contains("failed to execute"))
                .findFirst()
                .orElse("exit code " + exited.code());
    }
}
