package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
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
