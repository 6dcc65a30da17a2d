package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.persistence.audit.JdbcAuditLog;
import io.matriarch.persistence.backup.JournalCopy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the {@code audit} commands get the journal's log: from the server, or from its database. */
final class AuditSource {

    private static final int BUFFER_BYTES = 64 << 10;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Read the database that this server configuration names, instead of asking the server at MATRIARCH_URL. An H2 journal must not be in use.")
    private @Nullable Path config;

    boolean isDatabase() {
        return config != null;
    }

    /** @param record see {@code AuditLog.export} */
    void writeTo(OutputStream out, boolean record, JournalSubcommand command) throws IOException {
        if (config != null) {
            try (var database = JournalCopy.openExisting(command.journalOf(config))) {
                new JdbcAuditLog(database.dataSource()).export(record).writeTo(out);
            }
            return;
        }
        try (var in =
                ServerClient.of(command.shell()).download("/v1/audit/export" + (record ? "" : "?readOnly=true"))) {
            var buffer = new byte[BUFFER_BYTES];
            for (var read = receive(in, buffer); read >= 0; read = receive(in, buffer)) {
                out.write(buffer, 0, read);
            }
        }
    }

    private static int receive(InputStream in, byte[] buffer) {
        try {
            return in.read(buffer);
        } catch (IOException broken) {
            throw CliFailure.unreachable("the audit log is incomplete: the server ended the transfer; see its log");
        }
    }
}
