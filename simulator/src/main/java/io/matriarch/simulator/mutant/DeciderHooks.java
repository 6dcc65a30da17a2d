package io.matriarch.simulator.mutant;

import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.decider.DeciderView;
import java.util.ArrayList;
import java.util.List;

/** The hooks of {@link DeciderMutants}. */
public final class DeciderHooks {

    private DeciderHooks() {}

    /** Takes any holder's decider key for its own. */
    public static boolean isHeldAtAll(DeciderView view, long leaseId) {
        return view.holder().isPresent();
    }

    /** A transaction that compares nothing. */
    public static List<Condition> none(List<Condition> conditions) {
        return new ArrayList<>();
    }

    /** A transaction that does not compare the end of the decision log. */
    public static List<Condition> withoutTheLog(List<Condition> conditions) {
        return new ArrayList<>(conditions.subList(0, conditions.size() - 1));
    }
}
