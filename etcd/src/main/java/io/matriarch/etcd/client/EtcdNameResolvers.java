package io.matriarch.etcd.client;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.URI;

/** Gives gRPC the {@link EtcdAddresses} of an endpoint, in place of its own lookup. */
final class EtcdNameResolvers extends NameResolver.Factory {

    private final EtcdEndpoint endpoint;
    private final EtcdAddresses addresses;

    EtcdNameResolvers(EtcdEndpoint endpoint, EtcdAddresses addresses) {
        this.endpoint = endpoint;
        this.addresses = addresses;
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    /** It answers once, since a channel that has failed is replaced. */
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return endpoint.toString();
            }

            @Override
            public void start(Listener2 listener) {
                Thread.ofVirtual().name("etcd-addresses").start(() -> answer(listener));
            }

            @Override
            public void shutdown() {}
        };
    }

    private void answer(NameResolver.Listener listener) {
        var groups = addresses.current().stream()
                .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, endpoint.port())))
                .toList();
        if (groups.isEmpty()) {
            listener.onError(Status.UNAVAILABLE.withDescription(endpoint.host() + " does not resolve"));
        } else {
            listener.onAddresses(groups, Attributes.EMPTY);
        }
    }
}
