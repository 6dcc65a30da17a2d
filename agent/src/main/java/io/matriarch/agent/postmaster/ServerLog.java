package io.matriarch.agent.postmaster;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds PostgreSQL's own reason for not starting or not streaming in its log, whether that is stderr, csvlog or jsonlog. */
public final class ServerLog {

    private static final int TAIL_BYTES = 16 << 10;
    private static final int MAX_MESSAGE_LENGTH = 300;

    private static final Pattern FATAL = Pattern.compile(
            "\\b(?:FATAL|PANIC):  (.*)|,(?:FATAL|PANIC),\\w{5},\"((?:[^\"]|\"\")*+)|\"error_severity\":\"(?:FATAL|PANIC)\".*?\"message\":\"((?:[^\"\\\\]|\\\\.)*+)");

    /** Other errors concern single clients. */
    private static final Pattern OF_THE_SERVER = Pattern.compile(
            "primary server|WAL|timeline|recovery(?! mode)|standby|checkpoint|invalid page|could not (?:open|read|write|extend|fsync|access)");

    /** What recovery logs, at level LOG, of a record that it cannot read. */
    private static final Pattern UNREADABLE_WAL = Pattern.compile(
            "(?:invalid (?:record (?:length|offset)|magic number|info bits|resource manager ID|contrecord length)|incorrect resource manager data checksum"
                    + "|record with incorrect prev-link|record length \\d+ at|unexpected (?:pageaddr|timeline ID)|out-of-sequence timeline ID|there is no contrecord flag"
                    + "|could not read from (?:log|WAL) segment|WAL file is from different database system|waiting for WAL to become available)[^\"\n]{0,160}");

    /** The WAL receiver's errors, which do not end a server. */
    private static final Pattern OF_THE_RECEIVER = Pattern.compile("primary server|WAL stream|walreceiver");

    private static final String BY_SIGNAL = ") was terminated by signal ";
    /** Matches without the detail that follows, which quotes a user's statement. */
    private static final Pattern KILLED = Pattern.compile(
            "[A-Za-z][A-Za-z ]{0,40}(?:\"[\\w ]{1,64}\" )?\\(PID \\d{1,10}\\) was terminated by signal \\d{1,2}(?:: [A-Za-z ]{1,40})?");

    private final Path data;
    private final Path stderr;
    private final Map<Path, Long> skipped = new ConcurrentSkipListMap<>();

    public ServerLog(Path data, Path stderr) {
        this.data = data;
        this.stderr = stderr;
    }

    /** The files that the logging collector writes now; none without a collector. */
    public static List<Path> collectorFiles(Path data) {
        try {
            return Files.readAllLines(data.resolve("current_logfiles")).stream()
                    .map(line -> data.resolve(line.substring(line.indexOf(' ') + 1)))
                    .toList();
        } catch (IOException noCollector) {
            return List.of();
        }
    }

    /** Ignores what the log has so far, because it does not explain later failures. */
    public void skipToEnd() {
        skipped.clear();
        files().forEach(file -> skipped.put(file, file.toFile().length()));
    }

    /** The report with the last error of the log, if it is of a server that starts, or of a standby that does not stream. */
    public PostgresReport explaining(PostgresReport report) {
        var waits = report.state() == ServerState.STARTING
                || report.upstream().filter(upstream -> !upstream.streaming()).isPresent();
        if (!waits || report.failure().isPresent()) {
            return report;
        }
        return files().flatMap(file -> lastError(tail(file)).stream())
                .findFirst()
                .or(() -> report.state() == ServerState.STARTING ? lastWalError() : Optional.empty())
                .map(report::withError)
                .orElse(report);
    }

    /** The report of a server that has exited, with the error that may have ended it. */
    public PostgresReport explainingExit(PostgresReport report) {
        return files().flatMap(file ->
                        lastError(tail(file), OF_THE_RECEIVER.asPredicate().negate()).stream())
                .findFirst()
                .map(report::withError)
                .orElse(report);
    }

    public Optional<String> killedProcess() {
        for (var file : files().toList()) {
            var text = tail(file);
            var at = text.lastIndexOf(BY_SIGNAL);
            var line = KILLED.matcher(text);
            if (at >= 0 && line.find(text.lastIndexOf('\n', at) + 1)) {
                // A PANIC ends with SIGABRT.
                var panic =
                        line.group().contains("signal 6") ? lastError(text.substring(0, at)) : Optional.<String>empty();
                return Optional.of(
                        line.group() + panic.map(", after %s"::formatted).orElse(""));
            }
        }
        return Optional.empty();
    }

    /** Why recovery last could not read a record. */
    public Optional<String> lastWalError() {
        var errors = files().flatMap(file -> UNREADABLE_WAL.matcher(tail(file)).results())
                .map(MatchResult::group)
                .toList()
                .reversed();
        return errors.stream()
                .filter(error -> !error.startsWith("waiting"))
                .findFirst()
                .or(() -> errors.stream().findFirst());
    }

    private Stream<Path> files() {
        return Stream.concat(collectorFiles(data).stream(), Stream.of(stderr));
    }

    static Optional<String> lastError(String text) {
        return lastError(text, _ -> true);
    }

    private static Optional<String> lastError(String text, Predicate<String> wanted) {
        return FATAL.matcher(text)
                .results()
                .map(found -> found.group(1) != null
                        ? found.group(1)
                        : found.group(2) != null
                                ? found.group(2).replace("\"\"", "\"")
                                : found.group(3).replace("\\\"", "\""))
                .map(message -> message.split("\n|\\\\n", 2)[0])
                .filter(OF_THE_SERVER.asPredicate().and(wanted))
                .reduce((_, later) -> later)
                .map(message ->
                        ServerErrors.QUOTED + message.substring(0, Math.min(MAX_MESSAGE_LENGTH, message.length())));
    }

    private String tail(Path file) {
        try (var channel = FileChannel.open(file)) {
            var size = channel.size();
            var skip = skipped.getOrDefault(file, 0L);
            var buffer = ByteBuffer.allocate(TAIL_BYTES);
            channel.read(buffer, Math.max(skip <= size ? skip : 0, size - TAIL_BYTES));
            return new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
