/**
 * A gRPC client for etcd: connections, logins, deadlines, transactions and streams. It does not know what a cluster's
 * keys mean. Start with LeaseStep and EtcdChannels.
 */
@NullMarked
package io.matriarch.etcd.client;

import org.jspecify.annotations.NullMarked;
