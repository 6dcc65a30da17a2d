package io.matriarch.app.cli.journal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.config.ConfigError;
import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.EncryptionKey;
import io.matriarch.persistence.secret.KeyTransfer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the subcommands of {@code journal} and {@code audit} share. Database credentials come from configuration files, never from arguments. */
abstract class JournalSubcommand implements Callable<Integer> {

    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);

    /** The result as text and as JSON. */
    record Result(List<String> lines, ObjectNode json) {}

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    private final Shell shell;
    private long nextProgressAt;

    JournalSubcommand(Shell shell) {
        this.shell = shell;
    }

    Shell shell() {
        return shell;
    }

    abstract Result run(Progress progress);

    /** Whether {@link #run} writes data to stdout; the result then goes to stderr. */
    boolean usesStdout() {
        return false;
    }

    @Override
    public final Integer call() {
        nextProgressAt = shell.deadline(PROGRESS_EVERY);
        try {
            var result = run(this::show);
            Consumer<String> print = usesStdout() ? shell::warn : shell::say;
            switch (output) {
                case text -> result.lines().forEach(print);
                case json -> print.accept(result.json().toPrettyString());
            }
            return ExitCode.DONE;
        } catch (JournalException failed) {
            throw CliFailure.failed(String.valueOf(failed.getMessage()));
        }
    }

    private void show(String step, long done, long total) {
        if (shell.isPast(nextProgressAt)) {
            nextProgressAt = shell.deadline(PROGRESS_EVERY);
            shell.warn(total > 0 ? "%d of %d %s".formatted(done, total, step) : "%d %s".formatted(done, step));
        }
    }

    /** The journal that {@code matriarch server --config file} would use. */
    JournalConfig journalOf(Path file) {
        var config = switch (ConfigLoader.load(file, shell.environment())) {
            case ConfigReading.Loaded loaded -> loaded.config();
            case ConfigReading.Invalid(var errors) ->
                throw CliFailure.failed(
                        errors.stream().map(ConfigError::sentence).collect(Collectors.joining("\n")));
        };
        try {
            return config.journalConfig();
        } catch (IllegalArgumentException invalid) {
            throw CliFailure.failed("%s: matriarch.journal.url: %s".formatted(file, invalid.getMessage()));
        }
    }

    static ObjectNode json(SortedMap<String, Long> rows) {
        var json = WireJson.lenient().createObjectNode();
        rows.forEach(json.putObject("rows")::put);
        return json;
    }

    static String sentence(SortedMap<String, Long> rows) {
        return rows.entrySet().stream()
                .map(table -> table.getKey() + " " + table.getValue())
                .collect(Collectors.joining(", ", "rows: ", ""));
    }

    static Result copied(String what, JournalConfig target, JournalCopy.Copied copied, String next) {
        var json = json(copied.rows()).put("journal", target.url());
        var clusters = json.putObject("clusters");
        copied.events().forEach((cluster, events) -> clusters.put(cluster.value(), events));
        var events =
                copied.events().values().stream().mapToLong(Long::longValue).sum();
        var verified = "verified by replay: clusters %d, events %d"
                .formatted(copied.events().size(), events);
        var key = copied.key();
        var keyFile = target.keyFile().path();
        key.keyId()
                .ifPresent(id -> json.put("keyId", id)
                        .put("keyFile", keyFile.toString())
                        .put("keyMissing", key.outcome() == KeyTransfer.Outcome.KEY_MISSING));
        var lines = new ArrayList<>(List.of(
                "%s to %s".formatted(what, target.url()), sentence(copied.rows()), verified, sentence(key, keyFile)));
        copied.revokedTokens().forEach(json.putArray("revokedTokens")::add);
        if (!copied.revokedTokens().isEmpty()) {
            lines.add(
                    "revoked tokens: %s; create them again with the server's own token (docs/control-plane.md#restore-the-journal)"
                            .formatted(String.join(", ", copied.revokedTokens())));
        }
        lines.add(next);
        return new Result(lines, json);
    }

    private static String sentence(KeyTransfer.Result key, Path file) {
        var id = key.keyId().orElse("");
        return switch (key.outcome()) {
            case UNENCRYPTED -> "secrets: unencrypted until an orchestrator with a key file starts";
            case SAME_KEY -> "secrets: encrypted with key %s in %s".formatted(id, file);
            case KEY_COPIED -> "secrets: copied key %s to %s; every orchestrator needs this file".formatted(id, file);
            case REENCRYPTED -> "secrets: re-encrypted with key %s in %s".formatted(id, file);
            case KEY_MISSING ->
                "warning: the secrets are encrypted with key %s; the orchestrator will not start until you copy that key to %s"
                        .formatted(id, file);
        };
    }

    /** @param given the value of {@code --key-file} */
    static Optional<Path> existingKeyFile(@Nullable Path given) {
        if (given != null && EncryptionKey.read(given).isEmpty()) {
            throw CliFailure.failed("--key-file: %s does not exist".formatted(given));
        }
        return Optional.ofNullable(given);
    }
}
