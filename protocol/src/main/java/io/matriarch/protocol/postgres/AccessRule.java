package io.matriarch.protocol.postgres;

import java.util.List;
import java.util.Optional;

/**
 * A rule for client authentication ({@code pg_hba_rules}).
 *
 * @param title empty if there is none
 * @param scope on which instances it holds
 * @param lines in the order in which they are tried
 */
public record AccessRule(String title, Scope scope, List<Line> lines) {

    /** The instances to which a rule applies, by their present role. */
    public enum Scope {
        EVERYWHERE,
        ON_THE_PRIMARY,
        /** Those that are neither offline nor delayed. */
        ON_REPLICAS,
        /** Those that serve slow queries. */
        ON_OFFLINE_INSTANCES,
        ON_DELAYED_INSTANCES
    }

    public AccessRule {
        lines = List.copyOf(lines);
    }

    /**
     * One line of pg_hba.conf.
     *
     * @param type such as {@code host}
     * @param address a network, a host name or a keyword; absent for the unix socket
     * @param method with its options
     */
    public record Line(String type, String databases, String users, Optional<String> address, String method) {

        /** In place of an address: every member of the cluster. */
        public static final String MEMBERS = "members";
    }
}
