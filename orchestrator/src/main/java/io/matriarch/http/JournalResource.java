package io.matriarch.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.KillSwitch;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.StreamConverters;
import akka.util.ByteString;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.protocol.access.ApiRole;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a backup of the journal database, because no other process can open an H2 file that the orchestrator has open. */
final class JournalResource {

    private static final Logger LOG = LoggerFactory.getLogger(JournalResource.class);
    private static final Duration STALLED_CLIENT = Duration.ofSeconds(60);

    private final BackupFile.Source journal;
    private final Executor blocking;

    /** A backup holds one of the few connections that secrets and audits share. */
    private final Semaphore oneAtATime = new Semaphore(1, true);

    JournalResource(BackupFile.Source journal, Executor blocking) {
        this.journal = journal;
        this.blocking = blocking;
    }

    List<Route> routes() {
        return List.of(Route.get("/v1/journal/backup", this::backup).requiring(ApiRole.ADMIN));
    }

    private CompletionStage<HttpResponse> backup(Call call) {
        call.allowing();
        var bytes = StreamConverters.asOutputStream(STALLED_CLIENT)
                .viaMat(KillSwitches.<ByteString>single(), Keep.both())
                .mapMaterializedValue(stream -> {
                    blocking.execute(() -> write(stream.first(), stream.second()));
                    return stream;
                });
        var response = HttpResponse.create()
                .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes));
        return CompletableFuture.completedStage(Answers.with(response, "Cache-Control", "no-store"));
    }

    /** The status is sent by then, so a failure breaks the connection instead of ending the body. */
    private void write(OutputStream out, KillSwitch transfer) {
        oneAtATime.acquireUninterruptibly();
        try {
            journal.writeTo(out);
            out.close();
            LOG.info("sent a backup of the journal");
        } catch (IOException | RuntimeException failed) {
            LOG.warn("the backup of the journal was not completed: {}", failed.toString());
            transfer.abort(failed);
        } finally {
            oneAtATime.release();
        }
    }
}
