package io.matriarch.persistence.journal;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Where the journal is.
 *
 * @param url {@code jdbc:h2:file:PATH} for one orchestrator, or {@code jdbc:postgresql://...} for any number of them
 * @param user the database's user; may be empty for a file
 * @param password that user's password; never in {@code url}, which is printed
 * @param keyFile encrypts its secrets
 */
public record JournalConfig(String url, String user, Secret password, KeyFile keyFile) {

    private static final String H2_FILE = "jdbc:h2:file:";
    private static final String POSTGRESQL = "jdbc:postgresql:";

    public JournalConfig {
        Require.that(
                url.startsWith(H2_FILE) || url.startsWith(POSTGRESQL),
                "the journal URL must start with %s or %s",
                H2_FILE,
                POSTGRESQL);
        Require.that(
                !url.startsWith(H2_FILE) || !url.contains(";"),
                "an H2 journal URL must not have settings after a semicolon; Matriarch sets them for crash safety");
        Require.that(
                !url.startsWith(H2_FILE) || url.length() > H2_FILE.length(),
                "the journal URL %s has no file name",
                url);
        var lower = url.toLowerCase(Locale.ROOT);
        for (var parameter : List.of("password=", "user=")) {
            Require.that(
                    !lower.contains("?" + parameter) && !lower.contains("&" + parameter),
                    "the journal URL must not contain %s; use journal.user and journal.password",
                    parameter.replace("=", ""));
        }
    }

    /** With the default key file and the default data directory. */
    public JournalConfig(String url, String user, Secret password) {
        this(url, user, password, defaultKeyFile(url, Path.of("data")));
    }

    /** Beside an H2 file; for PostgreSQL in the data directory. */
    public static KeyFile defaultKeyFile(String url, Path dataDirectory) {
        return new KeyFile(
                url.startsWith(H2_FILE)
                        ? Path.of(home(url.substring(H2_FILE.length())) + ".key")
                        : dataDirectory.resolve("journal.key"),
                false);
    }

    /** A journal in a file of this machine, without a user. */
    public static JournalConfig inFile(Path file) {
        return new JournalConfig(H2_FILE + file, "", new Secret(""));
    }

    /** Whether several orchestrators can use it at once. */
    public boolean canBeShared() {
        return kind() == DatabaseKind.POSTGRESQL;
    }

    /** The database product behind the URL. */
    DatabaseKind kind() {
        return url.startsWith(H2_FILE) ? DatabaseKind.H2 : DatabaseKind.POSTGRESQL;
    }

    /** The file of an H2 journal, without the {@code .mv.db} that H2 appends. */
    public Optional<Path> file() {
        return switch (kind()) {
            case H2 ->
                Optional.of(Path.of(home(url.substring(H2_FILE.length())))
                        .toAbsolutePath()
                        .normalize());
            case POSTGRESQL -> Optional.empty();
        };
    }

    private static String home(String path) {
        return path.startsWith("~/") ? System.getProperty("user.home") + path.substring(1) : path;
    }
}
