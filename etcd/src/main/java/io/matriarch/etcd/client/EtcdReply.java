package io.matriarch.etcd.client;

/** What came back from etcd. */
public sealed interface EtcdReply<T> {

    /** etcd has carried out the request. */
    record Answer<T>(T value) implements EtcdReply<T> {}

    /** etcd did nothing, because the lease that the request names does not exist. */
    record NoSuchLease<T>(String why) implements EtcdReply<T> {}

    /** No member gave a usable response. A write may have been carried out, or may still be. */
    record NoAnswer<T>(String why) implements EtcdReply<T> {}
}
