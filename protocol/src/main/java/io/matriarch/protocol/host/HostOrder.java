package io.matriarch.protocol.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;

/**
 * What an operator wants done with a host. With neither a job nor a successor, it stays drained.
 *
 * @param operation the same for all hosts of one command, in all their clusters
 * @param successor the member that replaces this host's
 * @param force consent to commits that wait, and to a cluster without failover
 * @param forcesEtcd consent to an etcd without its majority
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record HostOrder(
        OperationId operation,
        Optional<HostJob> job,
        Optional<InstanceId> successor,
        boolean force,
        boolean forcesEtcd) {

    public HostOrder(OperationId operation, Optional<HostJob> job, Optional<InstanceId> successor, boolean force) {
        this(operation, job, successor, force, force);
    }

    public String kind() {
        return job.isPresent() ? "host-maintenance" : successor.isPresent() ? "host-replacement" : "host-drain";
    }
}
