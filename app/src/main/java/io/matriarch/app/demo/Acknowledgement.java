package io.matriarch.app.demo;

import io.matriarch.protocol.id.InstanceId;

/**
 * A commit that a server has acknowledged.
 *
 * @param number of the row
 * @param nanos when, as {@link io.matriarch.core.time.Ticker#nanos} counts
 */
record Acknowledgement(InstanceId instance, int number, long nanos) {}
