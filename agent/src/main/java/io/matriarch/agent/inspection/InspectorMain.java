package io.matriarch.agent.inspection;

import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.CarrierThreads;
import io.matriarch.etcd.runtime.Pause;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.TimeZone;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Answers inspections on stdin and stdout, without an agent. {@code service.sh inspect} starts it. */
public final class InspectorMain {

    /** An orchestrator hangs up long before. This ends a process that hangs, or whose orchestrator is lost. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    private InspectorMain() {}

    /** @param arguments the agent's configuration file */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        CarrierThreads.provide();
        var hostZone = ZoneId.systemDefault();
        // The JDBC driver sends this zone with every login, and PostgreSQL may not know the host's.
        TimeZone.setDefault(TimeZone.getTimeZone(ZoneOffset.UTC));
        var answers = new Semaphore(0);
        Thread.ofPlatform().daemon().start(() -> haltInSilence(answers));
        new Inspections(Path.of(arguments[0]), new Waiting(Ticker.system(), Pause.real()), hostZone)
                .serve(System.in, new FileOutputStream(FileDescriptor.out), answers::release);
    }

    private static void haltInSilence(Semaphore answers) {
        try {
            while (answers.tryAcquire(LONGEST_SILENCE.toSeconds(), TimeUnit.SECONDS)) {
                // It is still in use.
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(1);
    }
}
