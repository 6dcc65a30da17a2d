package io.matriarch.agent.access;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** A range of IP addresses, as pg_hba.conf writes it. */
record Network(InetAddress base, BigInteger mask) {

    /** Takes an address, one with a prefix length, or one with a mask after a space. Empty for anything else, such as a host name. */
    static Optional<Network> parse(String text) {
        var parts = text.split("[/ ]", 2);
        try {
            var base = InetAddress.ofLiteral(parts[0]);
            var bits = Byte.SIZE * base.getAddress().length;
            var hostBits = parts.length == 2 && text.contains("/") ? bits - Integer.parseInt(parts[1]) : 0;
            var mask = text.contains(" ")
                    ? number(InetAddress.ofLiteral(parts[1]))
                    : ones(bits).andNot(ones(Math.max(0, hostBits)));
            return Optional.of(new Network(base, mask));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }

    boolean contains(InetAddress address) {
        return isOfFamily(address)
                && number(base).xor(number(address)).and(mask).signum() == 0;
    }

    boolean isOfFamily(InetAddress address) {
        return address.getAddress().length == base.getAddress().length;
    }

    boolean isEverything() {
        return mask.signum() == 0;
    }

    /** An address that stands for the clients in it: the last, which a narrower rule is least likely to name. */
    InetAddress sample() {
        return address(number(base).or(ones(bits()).andNot(mask)));
    }

    /** Without the host's bits, with which PgBouncer matches nothing. Empty if the mask has gaps. */
    Optional<String> withPrefix() {
        return Optional.of(address(number(base).and(mask)).getHostAddress() + "/" + mask.bitCount())
                .map(text -> text.replaceFirst("^(0:){7}0/", "::/"))
                .filter(_ -> mask.equals(ones(bits()).andNot(ones(bits() - mask.bitCount()))));
    }

    /** As an HBA file of PgBouncer needs it. */
    String forPooler() {
        return withPrefix()
                .orElseGet(() -> address(number(base).and(mask)).getHostAddress() + " "
                        + address(mask).getHostAddress());
    }

    private int bits() {
        return Byte.SIZE * base.getAddress().length;
    }

    private InetAddress address(BigInteger number) {
        var bytes = new byte[base.getAddress().length];
        for (var i = 0; i < bytes.length; i++) {
            bytes[i] = number.shiftRight(Byte.SIZE * (bytes.length - 1 - i)).byteValue();
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static BigInteger number(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }

    private static BigInteger ones(int bits) {
        return BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE);
    }
}
