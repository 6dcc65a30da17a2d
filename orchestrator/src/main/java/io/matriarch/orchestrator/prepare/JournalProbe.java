package io.matriarch.orchestrator.prepare;

import static io.matriarch.orchestrator.survey.Installation.ORCHESTRATOR;

import io.matriarch.orchestrator.config.MatriarchConfig;
import io.matriarch.orchestrator.survey.Account;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/** Checks that the server can open its journal. An H2 file is not opened: that would lock or create it. */
final class JournalProbe {

    private static final String H2_FILE = "jdbc:h2:file:";

    private JournalProbe() {}

    static List<Finding> check(Installation installation) {
        var journal = installation.config().journal();
        if (journal.url().startsWith("jdbc:postgresql:")) {
            return List.of(postgres(journal));
        }
        if (!journal.url().startsWith(H2_FILE)) {
            return List.of(error(
                    journal.url() + " is neither a file nor PostgreSQL",
                    "set matriarch.journal.url to jdbc:h2:file:PATH or jdbc:postgresql://HOST/DATABASE"));
        }
        var name = journal.url().substring(H2_FILE.length()) + ".mv.db";
        var account = installation.account();
        return file(
                name.startsWith("~/") ? account.home().resolve(name.substring(2)) : installation.resolve(Path.of(name)),
                account);
    }

    private static List<Finding> file(Path file, Account account) {
        var nearest = file;
        while (!Files.exists(nearest)) {
            nearest = Objects.requireNonNull(nearest.getParent());
        }
        try {
            var writable = account.equals(Account.current())
                    ? Files.isWritable(nearest)
                    : Files.getOwner(nearest).getName().equals(account.name());
            var store = Files.getFileStore(nearest);
            return List.of(
                    writable
                            ? HostFindings.ok(
                                    ORCHESTRATOR, "journal", file + (nearest.equals(file) ? "" : " (not created yet)"))
                            : error(
                                    "%s does not own %s, and needs to write %s"
                                            .formatted(account.name(), nearest, file),
                                    "give the journal and its directory to %s, or change matriarch.journal.url"
                                            .formatted(account.name())),
                    HostChecks.disk(
                            ORCHESTRATOR,
                            "the journal",
                            new HostFacts.Disk(store.getUsableSpace(), store.getTotalSpace())));
        } catch (IOException failed) {
            return List.of(
                    error("cannot examine %s: %s".formatted(nearest, failed.getMessage()), "check its file system"));
        }
    }

    private static Finding postgres(MatriarchConfig.Journal journal) {
        var properties = new Properties();
        journal.user().ifPresent(user -> properties.setProperty("user", user));
        journal.password().ifPresent(password -> properties.setProperty("password", password.value()));
        properties.setProperty("loginTimeout", "10");
        properties.setProperty("socketTimeout", "10");
        try (var connection = DriverManager.getConnection(journal.url(), properties);
                var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT current_setting('transaction_read_only')::boolean")) {
            return row.next() && row.getBoolean(1)
                    ? error(journal.url() + " is read-only", "point matriarch.journal.url to the primary")
                    : HostFindings.ok(ORCHESTRATOR, "journal", journal.url());
        } catch (SQLException failed) {
            return error(
                    "cannot connect to %s: %s".formatted(journal.url(), failed.getMessage()),
                    "check that server, its pg_hba.conf, and matriarch.journal.url, .user and .password");
        }
    }

    private static Finding error(String message, String remedy) {
        return HostFindings.error(ORCHESTRATOR, "journal", message, remedy);
    }
}
