package io.matriarch.orchestrator.testing;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.inspection.Inspected;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/** Hosts that answer what a test says. An answer that is a {@link String} is a problem. */
public final class FakeInspector implements Inspector {

    public final List<Inspection<?>> asked = new CopyOnWriteArrayList<>();
    public volatile BiFunction<InstanceId, Inspection<?>, Object> answers = (_, _) -> "its host is unreachable";

    @Override
    public <A> CompletionStage<Inspected<A>> ask(ClusterView cluster, InstanceId member, Inspection<A> inspection) {
        asked.add(inspection);
        var answer = answers.apply(member, inspection);
        return CompletableFuture.completedStage(
                answer instanceof String why
                        ? new Inspected.Problem<A>(why)
                        : new Inspected.Answer<A>(inspection.answerType().cast(answer)));
    }
}
