package io.matriarch.orchestrator.host;

import io.matriarch.core.host.FleetHost;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;

/** Runs the maintenance program of hosts, and lists their addresses. Calls block for a limited time. */
public interface HostPrograms {

    enum Action {
        CHECK,
        COMMAND,
        UPGRADE,
        REBOOT
    }

    sealed interface Result {
        record Done() implements Result {}

        record Running() implements Result {}

        record Failed(String why) implements Result {}

        record Unknown(String why) implements Result {}
    }

    /** Each action runs once for an operation, however often this is called. */
    Result run(FleetHost host, OperationId operation, Action action);

    /** The addresses of the host's network interfaces, without loopback addresses. Empty if the host does not answer. */
    Optional<List<String>> addresses(FleetHost host);
}
