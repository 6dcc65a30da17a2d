package io.matriarch.app.cli.shell;

import io.matriarch.orchestrator.explain.DestructionBody;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The block of every plan and dry run that lists what its command would destroy. */
public final class DestroysText {

    public static final String NOTHING = "destroys: nothing";

    private DestroysText() {}

    /** @param destroys absent in an answer that is no plan, which must not pass for "nothing" */
    public static List<String> lines(
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<List<DestructionBody>> destroys) {
        return destroys.map(all -> listing(all.stream()
                        .map(one -> one.cluster() + ": " + one.what())
                        .toList()))
                .orElse(List.of());
    }

    public static List<String> listing(List<String> items) {
        return items.isEmpty()
                ? List.of(NOTHING)
                : Stream.concat(Stream.of("destroys:"), items.stream().map(item -> "  - " + item))
                        .toList();
    }
}
