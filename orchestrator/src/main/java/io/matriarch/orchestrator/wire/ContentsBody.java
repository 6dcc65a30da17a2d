package io.matriarch.orchestrator.wire;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.state.CatalogState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The result of applying the declared roles, databases, privileges and access rules.
 *
 * @param pending the primary, until it has applied the current declaration
 * @param shortfalls objects that could not be applied, on any instance; they are retried periodically
 */
@Schema("Contents")
public record ContentsBody(@Is(InstanceId.class) List<String> pending, List<ShortfallBody> shortfalls) {

    public ContentsBody {
        pending = List.copyOf(pending);
        shortfalls = List.copyOf(shortfalls);
    }

    /**
     * An object that is not as declared.
     *
     * @param wantsSoftware required software is missing on the host; the object is applied once it is installed
     */
    @Schema("Shortfall")
    public record ShortfallBody(@Is(InstanceId.class) String instance, String sentence, boolean wantsSoftware) {}

    static ContentsBody of(ClusterView view) {
        var shortfalls = new ArrayList<ShortfallBody>();
        var pending = new ArrayList<String>();
        for (var instance : view.state().instances().keySet()) {
            var parameters = Objects.requireNonNullElse(view.parameters().get(instance), ParameterReport.NONE);
            var awaitsOrder = view.state().isLedBy(instance)
                    && CatalogState.of(view.state()).awaitsPrimary();
            var contents = parameters
                    .contents()
                    .filter(_ -> !awaitsOrder)
                    .filter(report -> report.isOf(view.state().settingsOf(instance)));
            contents.ifPresent(report -> shortfalls.addAll(of(instance, report)));
            parameters
                    .missingLibrariesWarning()
                    .ifPresent(what -> shortfalls.add(
                            new ShortfallBody(instance.value(), "%s %s".formatted(instance, what), true)));
            if (contents.isEmpty() && view.state().isLedBy(instance)) {
                pending.add(instance.value());
            }
        }
        return new ContentsBody(pending, shortfalls);
    }

    private static List<ShortfallBody> of(InstanceId instance, DatabaseObjectsReport report) {
        return report.shortfalls().stream()
                .map(lack -> new ShortfallBody(instance.value(), lack.sentence(), lack.wantsSoftware()))
                .toList();
    }
}
