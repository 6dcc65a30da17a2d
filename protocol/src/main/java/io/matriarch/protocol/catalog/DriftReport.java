package io.matriarch.protocol.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.spec.CatalogFindings;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Optional;

/**
 * What was changed by hand on a running primary: slots, roles, databases and privileges.
 *
 * @param differences one sentence for each difference from the declaration, with what would be done about it; never a
 *     password
 * @param problem why the comparison is incomplete
 * @param drops those of the requested objects that exist, with their OIDs; absent if none was requested, or the catalog
 *     could not be read
 */
public record DriftReport(
        List<String> differences,
        Optional<String> problem,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<CatalogObject>> drops) {

    /** No difference. */
    public static final DriftReport NONE = new DriftReport(List.of(), Optional.empty());

    public DriftReport {
        differences = List.copyOf(differences);
        drops = drops.map(List::copyOf);
    }

    /** The answer to a question that names no object to drop. */
    public DriftReport(List<String> differences, Optional<String> problem) {
        this(differences, problem, Optional.empty());
    }

    /** Without the drops that the host's own settings declare: they are used up, even if an older journal does not know them. */
    public DriftReport withoutDropsOf(ClusterSettings onHost) {
        var used = CatalogObject.absentIn(onHost);
        return new DriftReport(
                differences,
                problem,
                drops.map(all -> all.stream()
                        .filter(object -> !used.contains(object.withoutOid()))
                        .toList()));
    }

    /** What the decision of an {@code apply} needs of this. */
    public CatalogFindings findings() {
        return new CatalogFindings(differences.isEmpty() && problem.isEmpty(), drops);
    }

    /** The catalog could not be read. */
    public static DriftReport unknown(String why) {
        return new DriftReport(List.of(), Optional.of(why));
    }
}
