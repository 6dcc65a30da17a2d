package io.matriarch.etcd.client;

import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;

/** A connection to one member of etcd that no lease depends on. */
public interface MemberSession extends AutoCloseable {

    /**
     * Empty if the request names a lease that does not exist.
     *
     * @throws EtcdFailure for any other error
     */
    <T> Optional<T> ask(Duration timeout, BiFunction<Channel, Duration, T> call);

    /** Renews a lease, and returns its TTL in seconds; 0 or less if it has ended. */
    long keepAlive(long leaseId, Duration timeout);

    @Override
    void close();
}
