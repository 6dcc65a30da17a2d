package io.matriarch.etcd.client;

import java.time.Duration;
import java.util.function.Function;

/**
 * The next step of a protocol: a request to etcd, and a function from its reply to the following step. The executor
 * decides whether to block, and for how long.
 */
public sealed interface EtcdStep<R> {

    /** The protocol has ended. */
    record Done<R>(R result) implements EtcdStep<R> {}

    /** Carry out a transaction. It may reach etcd more than once. */
    record Transact<R>(EtcdTransaction transaction, Function<EtcdReply<EtcdTransaction.Answer>, EtcdStep<R>> then)
            implements EtcdStep<R> {}

    /** Grant a lease of whole seconds, and reply with its id. If the reply is lost, the lease expires unused. */
    record Grant<R>(Duration ttl, Function<EtcdReply<Long>, EtcdStep<R>> then) implements EtcdStep<R> {}

    /** Keep a lease alive, and read in the same moment. */
    record KeepAlive<R>(long leaseId, EtcdTransaction read, Function<EtcdReply<KeepAliveResult>, EtcdStep<R>> then)
            implements EtcdStep<R> {}

    /** End a lease, and with it every key that is bound to it. */
    record Revoke<R>(long leaseId, Function<EtcdReply<Boolean>, EtcdStep<R>> then) implements EtcdStep<R> {}

    /**
     * The result of a keepalive and its read.
     *
     * @param remaining seconds; 0 or less when the lease does not exist
     */
    record KeepAliveResult(long remaining, EtcdTransaction.Answer answer) {}
}
