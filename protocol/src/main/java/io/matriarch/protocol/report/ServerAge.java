package io.matriarch.protocol.report;

/**
 * What a running server says of its clock and of its oldest data.
 *
 * @param clockMillis its host's time, since 1970
 * @param oldestId the age of the oldest unfrozen transaction ID or multixact ID in any database
 */
public record ServerAge(long clockMillis, long oldestId) {}
