package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Require;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** @param networks IP addresses, each with an optional prefix length */
public record Allowlist(List<String> networks) {

    public Allowlist {
        networks = List.copyOf(networks);
    }

    /** Empty unless {@code text} has only addresses and networks, separated by commas. */
    static Optional<Allowlist> parse(String text) {
        var networks = List.of(text.strip().split("\\s*,\\s*", -1));
        try {
            for (var network : networks) {
                Require.that(hostBits(network) >= 0, "the prefix is too long");
            }
            return Optional.of(new Allowlist(networks));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** @param address 4 or 16 bytes */
    public boolean contains(byte[] address) {
        return networks.stream()
                .anyMatch(network -> bytes(network).length == address.length
                        && new BigInteger(1, bytes(network))
                                        .xor(new BigInteger(1, address))
                                        .bitLength()
                                <= hostBits(network));
    }

    private static byte[] bytes(String network) {
        return InetAddress.ofLiteral(new NodeAddress(network.split("/", 2)[0]).value())
                .getAddress();
    }

    private static int hostBits(String network) {
        var bits = Byte.SIZE * bytes(network).length;
        var parts = network.split("/", 2);
        Require.that(parts.length == 1 || parts[1].matches("[0-9]{1,3}"), "no prefix length");
        return parts.length == 1 ? 0 : bits - Integer.parseInt(parts[1]);
    }

    @Override
    public String toString() {
        return String.join(",", networks);
    }
}
