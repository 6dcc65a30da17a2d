package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What an instance reports of its parameters and replication slots.
 *
 * @param reported false if the instance has sent no report; its lists are then empty
 * @param pendingRestart parameters that take effect after a restart
 * @param slots replication slots other than those of members
 * @param slotWarnings slots that were lost in a promotion, or that retain WAL for no consumer
 */
@Schema("InstanceDetails")
public record InstanceBody(
        @Is(InstanceId.class) String instance,
        boolean reported,
        @JsonProperty("pending_restart") List<PendingParameter> pendingRestart,
        List<Slot> slots,
        @JsonProperty("slot_warnings") List<String> slotWarnings) {

    public InstanceBody {
        pendingRestart = List.copyOf(pendingRestart);
        slots = List.copyOf(slots);
        slotWarnings = List.copyOf(slotWarnings);
    }

    /** @param value the value in force until the restart */
    @Schema("PendingParameter")
    public record PendingParameter(String parameter, String value) {}

    /**
     * @param ready on a standby, whether the slot's consumer could continue there
     * @param reason why it is not ready
     */
    @Schema("Slot")
    public record Slot(String name, boolean ready, Optional<String> reason) {}

    public static List<InstanceBody> all(ClusterView view) {
        return view.state().instances().keySet().stream()
                .map(id -> of(id, view))
                .toList();
    }

    private static InstanceBody of(InstanceId id, ClusterView view) {
        var report = view.parameters().getOrDefault(id, ParameterReport.NONE);
        var reported = report.slots().orElse(SlotReport.NONE);
        var slots = new ArrayList<Slot>();
        reported.ready().forEach(name -> slots.add(new Slot(name, true, Optional.empty())));
        reported.unready().forEach((name, why) -> slots.add(new Slot(name, false, Optional.of(why))));
        return new InstanceBody(
                id.value(),
                view.parameters().containsKey(id),
                report.pending().entrySet().stream()
                        .map(pending -> new PendingParameter(pending.getKey(), pending.getValue()))
                        .toList(),
                slots,
                reported.warnings());
    }
}
