package io.matriarch.protocol.sidecar;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Require;
import java.util.Optional;

/**
 * Names of a cluster in DNS.
 *
 * @param suffix what is added to each name, from its dot on ({@code pg_dns_suffix}); may be empty
 * @param target what the cluster's name resolves to ({@code pg_dns_target})
 * @param fixed that address, when it is a fixed one
 */
public record DnsSpec(String suffix, Target target, Optional<NodeAddress> fixed) {

    /** The default. */
    public static final DnsSpec DEFAULT = new DnsSpec("", Target.AUTO, Optional.empty());

    /** What the name of a cluster resolves to. */
    public enum Target {
        /** The virtual IP, or the primary if there is none. */
        AUTO,
        LEADER,
        FIXED,
        /** The cluster has no name, only its instances have. */
        NOWHERE
    }

    public DnsSpec {
        Require.that(
                suffix.isEmpty() || suffix.matches("(\\.[a-zA-Z0-9-]{1,63})+"),
                "'%s' is not a valid DNS suffix; expected a value such as .example.com",
                suffix);
        Require.that(
                fixed.isPresent() == (target == Target.FIXED),
                "DNS target %s: an address is required for a fixed target and not allowed for any other",
                target);
    }
}
