package io.matriarch.agent.vip;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.vip.VirtualIpKeeper.Desired;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.vip.EtcdVirtualIpKey;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Keeps an address for the leader in quorum mode, in a process of its own that can be frozen and killed, until its input ends. */
final class AddressHolder {

    private AddressHolder() {}

    /** How the leader's lease is kept beside it. */
    static final LeaseTimings LEADER =
            new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(2));

    /** Wanted on a host of that name, whose own address is {@code own}. */
    static Desired wish(String host, String own, String virtual, Optional<Epoch> leads) {
        var spec = new VirtualIpSpec(new NodeAddress(virtual), 24, Optional.empty());
        return Desired.of(
                new HostAddress(List.of("ip", "netns", "exec", host), spec, new NodeAddress(own)),
                LEADER,
                /* quorum= */ true,
                leads);
    }

    static EtcdVirtualIpKey key(String endpoint, String instance) {
        return new EtcdVirtualIpKey(
                List.of(endpoint),
                new EtcdAdmission(EtcdAccess.OPEN),
                "/pg/",
                InstanceId.parse(instance),
                Ticker.system());
    }

    /** Endpoint of etcd, instance, host, its own address, the virtual one. */
    public static void main(String... words) throws IOException {
        try (var key = key(words[0], words[1]);
                var keeper = new VirtualIpKeeper(InstanceId.parse(words[1]), key, Ticker.system(), new Conditions())) {
            keeper.consider(wish(words[2], words[3], words[4], Optional.of(new Epoch(1))));
            var _ = System.in.read();
        }
    }
}
