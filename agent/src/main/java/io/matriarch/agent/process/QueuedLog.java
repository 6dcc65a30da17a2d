package io.matriarch.agent.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import io.matriarch.agent.runtime.SerialWorker;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** While it is open, one thread writes the log, so that a stalled disk blocks no other. The log says how many lines did not fit the queue. */
public final class QueuedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private static final int CAPACITY = 2048;

    private final SerialWorker writer = new SerialWorker("log", CAPACITY);
    private final List<Appender<ILoggingEvent>> targets = new ArrayList<>();
    private final Logger logger;
    private long queued;
    private long written;

    QueuedLog(Logger logger) {
        this.logger = logger;
        logger.iteratorForAppenders().forEachRemaining(targets::add);
        setContext(logger.getLoggerContext());
        start();
        logger.addAppender(this);
        targets.forEach(logger::detachAppender);
    }

    public static QueuedLog open() {
        return new QueuedLog((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME));
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        var number = queued++;
        writer.execute(() -> {
            if (number > written) {
                var gap = "%d log lines were dropped because writing the log was too slow".formatted(number - written);
                write(new LoggingEvent(Logger.FQCN, logger, Level.WARN, gap, null, null));
            }
            written = number + 1;
            write(event);
        });
    }

    private void write(ILoggingEvent event) {
        targets.forEach(target -> target.doAppend(event));
    }

    @Override
    public void close() {
        writer.close();
        targets.forEach(logger::addAppender);
        logger.detachAppender(this);
    }
}
