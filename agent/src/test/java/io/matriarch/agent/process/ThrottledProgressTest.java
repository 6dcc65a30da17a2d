package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ThrottledProgressTest {

    /** pgBackRest copies the empty files last, and reports 100% for each. */
    @Test
    void passesOnFiveReportsASecondAndTheFirstCompleteOne() {
        var nanos = new AtomicLong(-1);
        var passed = new ArrayList<Long>();
        var progress = new ThrottledProgress(nanos::get, report -> passed.add(report.doneBytes()));

        for (var file = 0; file < 800; file++) {
            progress.accept(new Progress(Math.min(file, 650), Optional.of(650L)));
            nanos.addAndGet(Duration.ofMillis(1).toNanos());
        }

        assertThat(passed).containsExactly(0L, 200L, 400L, 600L, 650L);
    }
}
