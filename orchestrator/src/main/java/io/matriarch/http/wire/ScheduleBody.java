package io.matriarch.http.wire;

import io.matriarch.protocol.cluster.ClusterState;
import java.time.Instant;
import java.util.List;

/**
 * A scheduled operation.
 *
 * @param command switchover, restart or upgrade
 */
public record ScheduleBody(String cluster, String id, Instant due, String command, String description) {

    public static List<ScheduleBody> of(ClusterState state) {
        return state.scheduled().stream()
                .map(schedule -> new ScheduleBody(
                        state.name().value(),
                        schedule.id().value(),
                        schedule.due(),
                        schedule.what().word(),
                        schedule.what().words()))
                .toList();
    }
}
