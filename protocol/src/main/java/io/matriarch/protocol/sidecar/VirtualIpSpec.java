package io.matriarch.protocol.sidecar;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Require;
import java.util.Optional;

/**
 * A virtual IP that is always on the primary's node ({@code pg_vip_address}).
 *
 * @param prefixLength of its network, in bits
 * @param networkInterface where it is added ({@code pg_vip_interface}); the one that has the node's own address when
 *     absent
 */
public record VirtualIpSpec(NodeAddress address, int prefixLength, Optional<String> networkInterface) {

    public VirtualIpSpec {
        Require.that(
                prefixLength >= 0 && prefixLength <= 128,
                "the prefix length of a virtual IP must be 0 to 128, not %s",
                prefixLength);
        Require.that(
                networkInterface
                        .filter(name -> !name.matches("[A-Za-z0-9_.@:-]{1,15}"))
                        .isEmpty(),
                "'%s' is not a valid network interface name",
                networkInterface.orElse(""));
    }

    /** As it is written in an inventory, such as {@code 10.10.10.2/24}. */
    public String withPrefix() {
        return address + "/" + prefixLength;
    }
}
