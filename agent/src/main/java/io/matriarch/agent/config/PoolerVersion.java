package io.matriarch.agent.config;

import io.matriarch.agent.system.ProgramPath;
import io.matriarch.agent.system.ProgramRunner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a version of PgBouncer can do. */
public record PoolerVersion(int major, int minor) {

    private static final Pattern VERSION = Pattern.compile("PgBouncer (\\d{1,3})\\.(\\d{1,3})");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Empty if none is installed. */
    public static Optional<PoolerVersion> installed(ProgramRunner commands) {
        return ProgramPath.find("pgbouncer")
                .map(program -> commands.run(List.of(program.toString(), "--version"), TIMEOUT))
                .flatMap(ran ->
                        ran instanceof ProgramRunner.Result.Exited exited ? parse(exited.output()) : Optional.empty());
    }

    /** Reads the output of {@code --version} or {@code SHOW VERSION}. */
    public static Optional<PoolerVersion> parse(String output) {
        return VERSION.matcher(output)
                .results()
                .findFirst()
                .map(found -> new PoolerVersion(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))));
    }

    /** Whether it has {@code max_prepared_statements}. */
    public boolean tracksPreparedStatements() {
        return major > 1 || minor >= 21;
    }

    /** Whether it has {@code SHOW STATE}. */
    public boolean showsState() {
        return major > 1 || minor >= 19;
    }

    public Optional<String> advice() {
        return Optional.of(
                        ("PgBouncer %d.%d cannot pool prepared statements, so in transaction pooling a driver can execute another client's statement of the same name:"
                                        + " install PgBouncer 1.21 or newer, turn named statements off (prepareThreshold=0 in JDBC), or use session pooling")
                                .formatted(major, minor))
                .filter(_ -> !tracksPreparedStatements());
    }
}
