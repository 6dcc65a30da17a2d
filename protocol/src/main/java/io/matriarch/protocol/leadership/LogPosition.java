package io.matriarch.protocol.leadership;

/**
 * An entry of the decision log that agents keep in etcd.
 *
 * @param base the journal's sequence number at which the log begins
 * @param number of the entry, from 1
 */
public record LogPosition(long base, int number) {}
