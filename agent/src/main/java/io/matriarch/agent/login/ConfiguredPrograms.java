package io.matriarch.agent.login;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the shell commands in the server's settings whose program is missing. PostgreSQL notices that only when it needs one, and may exit then. */
final class ConfiguredPrograms {

    private static final String COMMANDS = """
            SELECT name, setting FROM pg_catalog.pg_show_all_settings() WHERE name IN
            ('archive_command', 'archive_cleanup_command', 'recovery_end_command', 'restore_command', 'ssl_passphrase_command') ORDER BY name""";

    /** The first word after any assignments, unless the shell would expand it. */
    private static final Pattern PROGRAM =
            Pattern.compile("\\s*(?:\\w+=[\\w./:+-]*\\s+)*([\"']?)([\\w./+-]+)\\1(?:[\\s;].*)?", Pattern.DOTALL);

    private static final List<String> OF_THE_SHELL = List.of(
            ".", "case", "cd", "command", "eval", "exec", "exit", "export", "for", "if", "set", "trap", "ulimit",
            "umask", "unset", "until", "while");

    private ConfiguredPrograms() {}

    /** @param data the server's working directory */
    static Optional<String> missing(Connection connection, Path data) throws SQLException {
        var sentences = new ArrayList<String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(COMMANDS)) {
            while (rows.next()) {
                var name = rows.getString(1);
                missingProgram(
                                rows.getString(2),
                                data,
                                Objects.requireNonNullElse(System.getenv("PATH"), "/usr/bin:/bin"))
                        .ifPresent(program -> sentences.add(
                                "%s runs %s, which is missing or not executable".formatted(name, program)));
            }
        }
        return Optional.of(String.join("; ", sentences)).filter(_ -> !sentences.isEmpty());
    }

    static Optional<String> missingProgram(String command, Path data, String searchPath) {
        var words = PROGRAM.matcher(command);
        if (!words.matches() || OF_THE_SHELL.contains(words.group(2))) {
            return Optional.empty();
        }
        var program = words.group(2);
        if (!program.contains("/") && command.contains("PATH=")) {
            return Optional.empty();
        }
        var directories = program.contains("/") ? Stream.of("") : Stream.of(searchPath.split(":", -1));
        return directories
                        .map(directory -> data.resolve(directory).resolve(program))
                        .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                ? Optional.empty()
                : Optional.of(program);
    }
}
