package io.matriarch.orchestrator.journal;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Downloads;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.persistence.audit.AuditLog;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.protocol.access.ApiRole;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Streams a backup or the audit log of the journal, because no other process can open an H2 file that the orchestrator has open. */
public final class JournalResource {

    private static final Parameter READ_ONLY = Parameter.query(
            "readOnly",
            boolean.class,
            "Do not store the order of new events. For checking earlier heads; do not keep the head of such an export.");

    private final BackupFile.Source journal;
    private final AuditLog audit;
    private final Executor blocking;
    private final Downloads backups;
    private final Downloads exports;
    private final Object ordering = new Object();

    public JournalResource(BackupFile.Source journal, AuditLog audit, Executor blocking) {
        this.journal = journal;
        this.audit = audit;
        this.blocking = blocking;
        // Both use the few connections that secrets and tokens need too; a backup holds one until it ends.
        this.backups = new Downloads("a backup of the journal", ContentTypes.APPLICATION_OCTET_STREAM, 1, blocking);
        this.exports = new Downloads(
                "the audit log",
                ContentTypes.create(MediaTypes.applicationWithFixedCharset("jsonl", HttpCharsets.UTF_8)),
                2,
                blocking);
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/journal/backup", this::backup)
                        .requiring(ApiRole.ADMIN)
                        .withContract(Contract.of(
                                        "Download a consistent backup of the journal database. It holds the clusters' passwords, encrypted if the journal has a key file.")
                                .returning(
                                        Reply.file(
                                                "The file that `matriarch journal restore` reads. If the backup fails, the connection is closed before the body ends."))
                                .withoutTimeout()),
                Route.get("/v1/audit/export", this::export)
                        .withContract(Contract.of("Download the audit log.")
                                .withDescription(
                                        "Hash-chained JSON Lines; the hash of the last line is the head. If the export fails, the connection is closed before the body ends.")
                                .taking(READ_ONLY)
                                .returning(Reply.text("application/jsonl", "One record a line."))
                                .withoutTimeout()));
    }

    private CompletionStage<HttpResponse> backup(Call call) {
        return CompletableFuture.completedStage(
                backups.of(journal, call.checkParameters().caller()));
    }

    private CompletionStage<HttpResponse> export(Call call) {
        var record = !call.checkParameters().flag(READ_ONLY);
        return CompletableFuture.supplyAsync(() -> oneAtATime(record), blocking)
                .thenApply(export -> exports.of(export::writeTo, call.caller()));
    }

    private AuditLog.Export oneAtATime(boolean record) {
        synchronized (ordering) {
            return audit.export(record);
        }
    }
}
