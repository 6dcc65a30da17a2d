/**
 * The cluster in Patroni's vocabulary, and its keys in etcd as Patroni writes them. It does no I/O. Start with
 * PatroniKeys.
 */
@NullMarked
package io.matriarch.agent.patroni;

import org.jspecify.annotations.NullMarked;
