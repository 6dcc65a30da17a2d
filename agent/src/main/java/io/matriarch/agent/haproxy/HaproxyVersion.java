package io.matriarch.agent.haproxy;

import io.matriarch.agent.system.ProgramPath;
import io.matriarch.agent.system.ProgramRunner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the installed HAProxy can do. */
public record HaproxyVersion(int major, int minor) {

    private static final Pattern VERSION = Pattern.compile("HA-?Proxy version (\\d{1,3})\\.(\\d{1,3})");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Empty if none is installed. */
    public static Optional<HaproxyVersion> installed(ProgramRunner commands) {
        return ProgramPath.find("haproxy")
                .map(program -> commands.run(List.of(program, "-v"), TIMEOUT))
                .flatMap(ran ->
                        ran instanceof ProgramRunner.Result.Exited exited ? parse(exited.output()) : Optional.empty());
    }

    public static Optional<HaproxyVersion> parse(String output) {
        return VERSION.matcher(output)
                .results()
                .findFirst()
                .map(found -> new HaproxyVersion(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))));
    }

    /** Earlier ones do not need it, and can take a busy stream with a filter for a loop and abort. */
    public boolean takesFilter() {
        return major > 2 || (major == 2 && minor >= 6);
    }
}
