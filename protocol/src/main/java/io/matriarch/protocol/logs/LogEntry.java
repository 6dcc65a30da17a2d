package io.matriarch.protocol.logs;

import java.time.Instant;

/**
 * One message of a program, with all its lines.
 *
 * @param estimated whether it has no credible timestamp, so that {@code time} is the latest possible
 * @param source one of {@link LogQuery#SOURCES}
 * @param file below the instance's directory, or absolute
 * @param text without passwords
 * @param truncated whether the end of the text is missing
 */
public record LogEntry(Instant time, boolean estimated, String source, String file, String text, boolean truncated) {}
