package io.matriarch.orchestrator.route;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.KillSwitch;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.StreamConverters;
import akka.util.ByteString;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.protocol.access.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams responses that blocking code writes while the client reads. Downloads over the limit wait for their turn. */
public final class Downloads {

    private static final Logger LOG = LoggerFactory.getLogger(Downloads.class);
    private static final Duration STALLED_CLIENT = Duration.ofSeconds(60);

    private final String what;
    private final ContentType type;
    private final Semaphore turns;
    private final Executor blocking;

    /** @param what for the log, such as "a backup of the journal" */
    public Downloads(String what, ContentType type, int atOnce, Executor blocking) {
        this.what = what;
        this.type = type;
        this.turns = new Semaphore(atOnce, true);
        this.blocking = blocking;
    }

    public HttpResponse of(BackupFile.Source content, Caller caller) {
        var bytes = StreamConverters.asOutputStream(STALLED_CLIENT)
                .viaMat(KillSwitches.<ByteString>single(), Keep.both())
                .mapMaterializedValue(stream -> {
                    blocking.execute(() -> write(content, caller, stream.first(), stream.second()));
                    return stream;
                });
        return Responses.with(
                HttpResponse.create().withEntity(HttpEntities.createChunked(type, bytes)), "Cache-Control", "no-store");
    }

    /** The status is sent by then, so a failure breaks the connection instead of ending the body. */
    private void write(BackupFile.Source content, Caller caller, OutputStream out, KillSwitch transfer) {
        turns.acquireUninterruptibly();
        try {
            content.writeTo(out);
            out.close();
            LOG.info("sent {} to {}", what, caller.name());
        } catch (IOException | RuntimeException failed) {
            LOG.warn("{} for {} was not completed: {}", what, caller.name(), failed.toString());
            transfer.abort(failed);
        } finally {
            turns.release();
        }
    }
}
