package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class QueuedLogTest {

    @Test
    void aBlockedLogDropsTheOldestLinesAndSaysSo() {
        var logger = (Logger) LoggerFactory.getLogger(QueuedLogTest.class);
        var file = new ListAppender<ILoggingEvent>();
        file.start();
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        logger.addAppender(file);

        try (var _ = new QueuedLog(logger)) {
            synchronized (file) {
                for (var line = 1; line <= 3000; line++) {
                    logger.info("line {}", line);
                }
                assertThat(file.list).isEmpty();
            }
        }

        assertThat(file.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("log lines were dropped"))
                .endsWith("line 3000");
    }
}
