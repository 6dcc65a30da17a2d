package io.matriarch.http.wire;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.OneOf;
import io.matriarch.protocol.internal.schema.Schema;
import java.time.Instant;
import java.util.List;

/** A scheduled operation. */
@Schema("Schedule")
public record ScheduleBody(
        @Is(ClusterName.class) String cluster,
        String id,
        Instant due,

        @OneOf({"switchover", "restart", "upgrade", "reload"})
        String command,

        String description) {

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
