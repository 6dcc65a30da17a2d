package io.matriarch.agent.patroni;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.core.cluster.RestRequests;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PatroniApi;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.Schedule;
import java.util.List;
import java.util.Optional;

/** Scheduled operations as Patroni shows them. It knows one switchover for a cluster and one restart for a member: the earliest is shown. */
public final class ScheduleKeys {

    /** The key with the scheduled switchover. */
    public static final String FAILOVER = "failover";

    /** The field with a member's scheduled restart. */
    public static final String RESTART = "scheduled_restart";

    /** The value of {@link #FAILOVER} while nothing is scheduled. */
    public static final String NONE = "{}";

    /** A field that Patroni's programs neither read nor write. */
    public static final String ID = "matriarch_schedule";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private ScheduleKeys() {}

    /** The value of {@link #FAILOVER}. */
    public static String failover(AgentConfig config) {
        return switchover(config, "scheduled_at", "leader", "member")
                .map(node -> node.put(
                        ID,
                        RestRequests.switchover(schedules(config))
                                .orElseThrow()
                                .id()
                                .value()))
                .map(ObjectNode::toString)
                .orElse(NONE);
    }

    /** {@code scheduled_switchover} of {@code /cluster}. */
    public static Optional<ObjectNode> switchover(AgentConfig config) {
        return switchover(config, "at", "from", "to");
    }

    private static Optional<ObjectNode> switchover(AgentConfig config, String at, String from, String to) {
        return RestRequests.switchover(schedules(config)).map(schedule -> {
            var node = JSON.objectNode().put(at, schedule.due().toString());
            if (schedule.what() instanceof Maintenance.Switchover switchover) {
                switchover.from().ifPresent(id -> node.put(from, PatroniWords.name(id, config)));
                switchover.to().ifPresent(id -> node.put(to, PatroniWords.name(id, config)));
            }
            return node;
        });
    }

    /** The value of {@link #RESTART} for this instance. */
    public static Optional<ObjectNode> restart(AgentConfig config) {
        return RestRequests.restart(schedules(config), config.instance()).map(schedule -> {
            var node = JSON.objectNode().put("schedule", schedule.due().toString());
            if (schedule.what() instanceof Maintenance.Restart restart) {
                restart.below().ifPresent(version -> node.put("postgres_version", version.toString()));
                restart.primary().ifPresent(primary -> node.put("role", primary ? "primary" : "replica"));
                if (restart.pending()) {
                    node.put("restart_pending", true);
                }
            }
            return node;
        });
    }

    private static List<Schedule> schedules(AgentConfig config) {
        return config.patroni().map(PatroniApi::schedules).orElse(List.of());
    }
}
