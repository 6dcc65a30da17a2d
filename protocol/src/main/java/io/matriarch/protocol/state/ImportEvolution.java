package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.LinkStep;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of {@link Evolution} that concerns imports. */
final class ImportEvolution {

    private ImportEvolution() {}

    static ClusterState onStarted(ClusterState state, ImportStarted e) {
        var started = new Import(
                e.operation(),
                e.operation(),
                e.plan(),
                LinkStep.CHECK,
                0,
                e.at(),
                Import.Records.NONE,
                Optional.empty());
        return with(state, Stream.concat(state.runningImports().stream(), Stream.of(started)));
    }

    static ClusterState onAdvanced(ClusterState state, ImportAdvanced e) {
        return with(
                state,
                state.runningImports().stream()
                        .map(one -> one.id().equals(e.link())
                                ? new Import(
                                        one.id(),
                                        e.operation(),
                                        one.plan(),
                                        e.step(),
                                        one.serial() + 1,
                                        e.at(),
                                        e.records().orElse(one.records()),
                                        e.failure())
                                : one));
    }

    static ClusterState onEnded(ClusterState state, ImportEnded e) {
        return with(
                state,
                state.runningImports().stream()
                        .filter(one -> !(e.last() && one.id().equals(e.link()))));
    }

    private static ClusterState with(ClusterState state, Stream<Import> imports) {
        return state.withImports(Optional.of(imports.toList()).filter(all -> !all.isEmpty()));
    }
}
