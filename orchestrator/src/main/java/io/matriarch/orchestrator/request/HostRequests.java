package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/** The bodies of the commands for hosts. A host is given by its address, its name in the inventory, or its instance. */
public final class HostRequests {

    private HostRequests() {}

    /** @param force consent to commits that wait, a cluster without failover, and an etcd without its majority */
    @Schema("HostDrainRequest")
    public record Drain(
            @JsonProperty(required = true) String host, Optional<Boolean> force, Optional<Boolean> dryRun) {}

    @Schema("HostUndrainRequest")
    public record Undrain(@JsonProperty(required = true) String host) {}

    /** @param hosts if absent, all of {@code cluster}, or else of all clusters */
    @Schema("HostMaintainRequest")
    public record Maintain(
            Optional<List<String>> hosts,
            @Is(ClusterName.class) Optional<String> cluster,
            Optional<Boolean> upgradePackages,
            Optional<Boolean> reboot,
            Optional<Boolean> force,
            Optional<Boolean> dryRun) {}

    /** @param address of the new host */
    @Schema("HostReplaceRequest")
    public record Replace(
            @JsonProperty(required = true) String host,
            @JsonProperty(required = true) String address,
            Optional<Boolean> dryRun) {}
}
