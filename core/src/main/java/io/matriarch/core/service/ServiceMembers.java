package io.matriarch.core.service;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The members of a service. Roles are the current ones, whatever the inventory declares. */
public final class ServiceMembers {

    /** The checks that only the primary passes. */
    public static final List<String> PRIMARY_CHECKS = List.of("/", "/primary", "/leader", "/read-write", "/master");

    private static final List<String> REPLICA_CHECKS =
            List.of("/replica", "/sync", "/synchronous", "/quorum", "/async", "/asynchronous");

    /**
     * Replaces those checks where a pooler forwards to the primary. 404 means that another member is primary: open
     * connections stay, and no new ones are sent.
     */
    public static final String POOLED_PRIMARY_CHECK = "/pooled-primary";

    /**
     * The prefix of any other check where a pooler forwards to its own server. 404 means that the server is away for a
     * moment: open connections wait, and no new ones are sent.
     */
    public static final String POOLED = "/pooled";

    /**
     * What one agent asks another during a change of primary, with {@code ?epoch=N}. 200 means that its pooler forwards
     * to its own server, and holds the clients until that accepts writes. 404 means that it does not.
     */
    public static final String POOLED_SUCCESSOR_CHECK = "/pooled-successor";

    /** In a check's request: how many primaries that HAProxy can use. While there is one, a standby beyond {@code pg_replica_max_lag} answers 404. */
    public static final String PRIMARIES_UP = "X-Primaries-Up";

    private ServiceMembers() {}

    /**
     * A member of a service.
     *
     * @param backup whether it serves only when no other can
     */
    public record Participant(Member member, boolean backup) {

        /** Its share of the connections, 0 to 255. */
        public int weight() {
            return member.tags().orElse(InstanceTags.NONE).weight();
        }
    }

    /**
     * The participants of a service, in the order of {@code members}.
     *
     * @param leader the current primary, if it is known
     * @throws IllegalArgumentException if a selector of the service is not a JMESPath expression
     */
    public static List<Participant> of(ServiceSpec service, List<Member> members, Optional<InstanceId> leader) {
        var variables =
                members.stream().map(member -> variables(member, leader)).toList();
        var selected = Selector.parse(service.selector()).select(variables);
        var backups = service.backup()
                .map(text -> Selector.parse(text).select(variables))
                .orElse(List.of());
        var participants = new ArrayList<Participant>();
        for (var i = 0; i < members.size(); i++) {
            var backup = backups.contains(variables.get(i));
            if (backup || (selected.contains(variables.get(i)) && isMeant(members.get(i), service))) {
                participants.add(new Participant(members.get(i), backup));
            }
        }
        return List.copyOf(participants);
    }

    /** A service for all members must not return stale reads, so a delayed member has to be selected explicitly. */
    private static boolean isMeant(Member member, ServiceSpec service) {
        return member.delay().isEmpty() || !service.selector().replace(" ", "").equals(ServiceSpec.ALL);
    }

    /** Whether the primary never passes its check. */
    public static boolean isReplicaOnly(ServiceSpec service) {
        return REPLICA_CHECKS.contains(service.check().replaceFirst("[?].*", ""));
    }

    /** What {@code pg_role} of a member is now. */
    public static String role(Member member, Optional<InstanceId> leader) {
        if (leader.filter(member.instance()::equals).isPresent()) {
            return "primary";
        }
        return switch (member.declared().orElse(DeclaredRole.REPLICA)) {
            case PRIMARY, REPLICA -> "replica";
            case OFFLINE -> "offline";
            case DELAYED -> "delayed";
        };
    }

    private static Map<String, Object> variables(Member member, Optional<InstanceId> leader) {
        var tags = member.tags().orElse(InstanceTags.NONE);
        var variables = new TreeMap<String, Object>();
        variables.put("pg_cluster", member.instance().cluster().value());
        variables.put("pg_seq", member.instance().seq());
        variables.put("pg_instance", member.instance().value());
        variables.put("pg_role", role(member, leader));
        variables.put("pg_offline_query", tags.offlineQuery());
        variables.put("pg_weight", tags.weight());
        variables.put("ip", member.address().value());
        return variables;
    }
}
