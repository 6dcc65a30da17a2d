package io.matriarch.agent.supervisor;

import io.matriarch.protocol.report.Condition;
import java.util.List;
import java.util.function.Consumer;

/** For tests that compare what {@code Conditions} says as text. */
public final class Sentences {

    private Sentences() {}

    public static Consumer<List<Condition>> to(Consumer<List<String>> listener) {
        return conditions ->
                listener.accept(conditions.stream().map(Condition::legacyText).toList());
    }
}
