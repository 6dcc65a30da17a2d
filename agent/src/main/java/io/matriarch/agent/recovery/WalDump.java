package io.matriarch.agent.recovery;

import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ShortLines;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads WAL with pg_waldump. That fails at the end of the files that it is given, so its exit code says nothing. */
record WalDump(Programs programs, ProgramRunner commands) {

    private static final Pattern POSITION = Pattern.compile("lsn: ([0-9A-F]+/[0-9A-F]+),");
    private static final Pattern COMMIT = Pattern.compile("desc: COMMIT (\\S+) (\\S+) UTC");
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final int LONGEST_LINE = 2_000;

    /** {@code record} receives each line. */
    void read(List<String> arguments, Consumer<String> record) throws IOException {
        var ran = commands.stream(
                Stream.concat(Stream.of(programs.of("pg_waldump").toString()), arguments.stream())
                        .toList(),
                Map.of("TZ", "UTC"),
                IDLE,
                output -> ShortLines.of(output, LONGEST_LINE).lines().forEach(record),
                _ -> {});
        if (!(ran instanceof ProgramRunner.Result.Exited)) {
            throw new IOException("pg_waldump could not read the WAL: "
                    + (ran instanceof ProgramRunner.Result.NotStarted(var why) ? why : "it timed out"));
        }
    }

    static Optional<Lsn> positionOf(String record) {
        return POSITION.matcher(record).results().findFirst().map(found -> Lsn.parse(found.group(1)));
    }

    static Optional<Instant> commitTimeOf(String record) {
        return COMMIT.matcher(record)
                .results()
                .findFirst()
                .map(found -> Instant.parse(found.group(1) + "T" + found.group(2) + "Z"));
    }
}
