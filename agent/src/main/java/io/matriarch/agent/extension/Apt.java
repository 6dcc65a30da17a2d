package io.matriarch.agent.extension;

import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ProgramRunner.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Debian's packages. The account of the database needs sudo to change anything.
 *
 * @param asRoot the prefix of commands that need root
 * @param log the output of the last change
 */
public record Apt(ProgramRunner commands, List<String> asRoot, Path log) implements PackageManager {

    private static final Duration QUESTION = Duration.ofSeconds(30);
    private static final Duration DOWNLOAD = Duration.ofMinutes(5);

    /** An interrupted dpkg blocks all installations on the host until an operator repairs it, so this is long. */
    private static final Duration CHANGE = Duration.ofHours(2);

    /** It writes to a file, because it has to outlive the agent, and runs at the lowest priority. */
    private static final String RUN = """
            log=$1; shift
            nice -n 19 "$@" >"$log" 2>&1 && exit
            grep -m 1 '^E: ' "$log" >&2 || tail -n 1 "$log" >&2
            exit 1
            """;

    public Apt {
        asRoot = List.copyOf(asRoot);
    }

    /** On this host. */
    public static Apt of(Path workingDirectory) {
        var account = OsAccount.ofThisProcess();
        return new Apt(
                new ProgramRunner(account, workingDirectory),
                account.name().equals("root") ? List.of() : List.of("sudo", "-n"),
                workingDirectory.resolve("apt.log"));
    }

    @Override
    public Optional<String> owner(Path file) {
        return answer("dpkg-query", "--search", file.toString())
                .map(line -> line.split(":", 2)[0])
                .flatMap(name -> answer("dpkg-query", "--show", "--showformat=${Package}=${Version}", name));
    }

    @Override
    public boolean isInstalled(String name) {
        return answer("dpkg-query", "--show", "--showformat=${db:Status-Status}", name)
                .filter("installed"::equals)
                .isPresent();
    }

    @Override
    public boolean isOffered(String name) {
        return answer("apt-cache", "policy", name).stream()
                .flatMap(String::lines)
                .map(String::strip)
                .anyMatch(line -> line.startsWith("Candidate:") && !line.endsWith("(none)"));
    }

    @Override
    public void refresh() {
        change(DOWNLOAD, Stream.of("update"));
    }

    @Override
    public Optional<String> install(String name, String kept) {
        var words = List.of("install", "--yes", "--no-remove", "--no-install-recommends", name, kept);
        return change(DOWNLOAD, Stream.concat(Stream.of("--download-only"), words.stream()))
                .or(() -> change(CHANGE, words.stream()));
    }

    /** Returns what went wrong. */
    private Optional<String> change(Duration timeout, Stream<String> words) {
        var command = Stream.of(
                        Stream.of("sh", "-c", RUN, "sh", log.toString()),
                        asRoot.stream(),
                        Stream.of("apt-get", "-o", "DPkg::Lock::Timeout=120"),
                        words)
                .flatMap(part -> part)
                .toList();
        return switch (commands.run(command, timeout)) {
            case Result.Exited exited -> Optional.of(exited.errors()).filter(_ -> !exited.succeeded());
            case Result.TimedOut _ -> Optional.of("timed out after %d minutes".formatted(timeout.toMinutes()));
            case Result.NotStarted(var why) -> Optional.of(why);
        };
    }

    private Optional<String> answer(String... words) {
        return commands.run(List.of(words), QUESTION) instanceof Result.Exited exited && exited.succeeded()
                ? Optional.of(exited.output())
                : Optional.empty();
    }
}
