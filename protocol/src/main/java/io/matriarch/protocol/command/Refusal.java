package io.matriarch.protocol.command;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;

/** Why a command is not carried out. Nothing has changed. */
public sealed interface Refusal {

    /** A stable word for it, such as {@code no-such-cluster}. */
    default String code() {
        return switch (this) {
            case NoSuchCluster r -> "no-such-cluster";
            case NoSuchInstance r -> "no-such-instance";
            case AlreadyDeclared r -> "already-declared";
            case NotReady r -> "not-ready";
            case Busy r -> "operation-in-progress";
            case NoCandidate r -> "no-candidate";
            case AlreadyLeads r -> "already-leader";
            case LeadsTheCluster r -> "instance-is-leader";
            case NothingToDo r -> "nothing-to-do";
            case Unfenced r -> "old-leader-not-fenced";
            case Contradiction r -> "contradicts-cluster";
            case Guarded r -> "data-guarded";
            case PlanChanged r -> "plan-changed";
        };
    }

    /**
     * Whether it belongs in the journal: it says something about the cluster, and is not merely the caller's mistake.
     */
    default boolean isWorthRecording() {
        return switch (this) {
            case NotReady r -> true;
            case Busy r -> true;
            case NoCandidate r -> true;
            case LeadsTheCluster r -> true;
            case Unfenced r -> true;
            case Guarded r -> true;
            case PlanChanged r -> false;
            case NoSuchCluster r -> false;
            case NoSuchInstance r -> false;
            case AlreadyDeclared r -> false;
            case AlreadyLeads r -> false;
            case NothingToDo r -> false;
            case Contradiction r -> false;
        };
    }

    /** The message, with names and values. */
    default String sentence() {
        return switch (this) {
            case NoSuchCluster r -> "cluster %s does not exist".formatted(r.cluster());
            case NoSuchInstance r -> "cluster %s has no instance %s".formatted(r.cluster(), r.instance());
            case AlreadyDeclared r -> "instance %s already exists".formatted(r.instance());
            case NotReady r -> "cluster %s is not ready: %s".formatted(r.cluster(), r.what());
            case Busy r ->
                "%s (operation %s) is in progress; try again when it has finished".formatted(r.what(), r.operation());
            case NoCandidate r -> "no instance is eligible for promotion: %s".formatted(String.join("; ", r.reasons()));
            case AlreadyLeads r -> "%s is already the leader".formatted(r.instance());
            case LeadsTheCluster r -> "%s is the leader; switch over first".formatted(r.instance());
            case NothingToDo r -> r.why();
            case Unfenced r -> "%s may still accept writes: %s".formatted(r.leader(), r.why());
            case Contradiction r -> String.join("; ", r.reasons());
            case Guarded r ->
                r.dropped()
                        .map(what ->
                                "pg_safeguard refuses to drop %s of %s: set pg_safeguard: false, or take state: absent out"
                                        .formatted(what, r.cluster()))
                        .orElse(
                                "pg_safeguard protects the data of %s: apply the inventory with pg_safeguard: false first, or omit --delete-data"
                                        .formatted(r.cluster()));
            case PlanChanged r ->
                "the plan has become worse since it was shown, so nothing was done: %s; run the command again"
                        .formatted(String.join("; ", r.harms()));
        };
    }

    /** The cluster was never declared, or was removed. */
    record NoSuchCluster(ClusterName cluster) implements Refusal {}

    /** No instance of that name belongs to the cluster. */
    record NoSuchInstance(ClusterName cluster, InstanceId instance) implements Refusal {}

    /** The instance is there already. */
    record AlreadyDeclared(InstanceId instance) implements Refusal {}

    /**
     * The cluster cannot take the command now.
     *
     * @param condition a code for the causes that a caller may want to wait out
     */
    record NotReady(ClusterName cluster, String what, Optional<String> condition) implements Refusal {
        /** The candidate of a switchover lacks a replication slot. */
        public static final String SLOTS_NOT_READY = "slots-not-ready";

        /** The other site is not known to have stopped its writes. */
        public static final String OTHER_SITE_WRITABLE = "other-site-writable";

        /** Without a code. */
        public NotReady(ClusterName cluster, String what) {
            this(cluster, what, Optional.empty());
        }
    }

    /** A conflicting operation is in progress. */
    record Busy(String what, OperationId operation) implements Refusal {}

    /** No instance is eligible for promotion; there is a reason for each. */
    record NoCandidate(List<String> reasons) implements Refusal {
        public NoCandidate {
            reasons = List.copyOf(reasons);
        }
    }

    /** The candidate is the primary already. */
    record AlreadyLeads(InstanceId instance) implements Refusal {}

    /** The command is for replicas. */
    record LeadsTheCluster(InstanceId instance) implements Refusal {}

    /** The requested state holds already, as for a second pause. */
    record NothingToDo(String why) implements Refusal {}

    /** The old primary may still be able to write. */
    record Unfenced(InstanceId leader, String why) implements Refusal {}

    /** The specification contradicts what the cluster is: another address for an instance, a node in use. */
    record Contradiction(List<String> reasons) implements Refusal {
        public Contradiction {
            reasons = List.copyOf(reasons);
        }
    }

    /**
     * {@code pg_safeguard} forbids it.
     *
     * @param dropped the databases and schemas that an {@code apply} would drop; absent for a removal
     */
    record Guarded(ClusterName cluster, Optional<String> dropped) implements Refusal {
        /** Of a removal. */
        public Guarded(ClusterName cluster) {
            this(cluster, Optional.empty());
        }
    }

    /** The command would now do these harms, to which its caller has not agreed. */
    record PlanChanged(List<String> harms) implements Refusal {
        public PlanChanged {
            harms = List.copyOf(harms);
        }
    }
}
