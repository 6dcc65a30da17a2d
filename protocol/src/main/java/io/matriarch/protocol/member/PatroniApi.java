package io.matriarch.protocol.member;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.rollout.Schedule;
import java.util.List;

/**
 * Enables the write requests of Patroni's REST API on an agent.
 *
 * @param schedules the cluster's scheduled operations, which patronictl reads from etcd
 */
public record PatroniApi(String username, Secret password, List<Schedule> schedules) {

    public PatroniApi {
        schedules = List.copyOf(schedules);
    }
}
