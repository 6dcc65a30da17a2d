package io.matriarch.orchestrator.activity;

import io.matriarch.protocol.activity.LockNode;
import io.matriarch.protocol.activity.Pool;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.StatementCost;
import io.matriarch.protocol.activity.TableReport;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * What runs and waits on the members of a cluster.
 *
 * @param cluster its name
 * @param statementsShown false unless the caller is an admin
 * @param members the primary first
 */
@Schema("Activity")
public record ActivityBody(@Is(ClusterName.class) String cluster, boolean statementsShown, List<Member> members) {

    public ActivityBody {
        members = List.copyOf(members);
    }

    /**
     * One member.
     *
     * @param instance its name
     * @param primary whether it is the primary, or the leader of a standby cluster
     * @param server absent if PostgreSQL could not be read
     * @param lockTree who blocks whom
     * @param pools those with clients, the longest queue first
     * @param statements the 20 that have taken the most time, if they were asked for
     * @param tables only on the primary, if they were asked for
     * @param problems what could not be read, and why
     */
    @Schema("MemberActivity")
    public record Member(
            @Is(InstanceId.class) String instance,
            boolean primary,
            Optional<ServerActivity> server,
            List<LockNode> lockTree,
            List<Pool> pools,
            Optional<List<StatementCost>> statements,
            Optional<TableReport> tables,
            List<String> problems) {}
}
