package io.matriarch.protocol.spec;

import java.util.List;
import java.util.Optional;

/**
 * What the primary has said when the plan of an {@code apply} was made.
 *
 * @param asDeclared whether it has compared everything with the declaration in force, and found no difference
 * @param drops those of the newly absent objects that exist, with their OIDs; absent if it could not look
 */
public record CatalogFindings(boolean asDeclared, Optional<List<CatalogObject>> drops) {

    /** The primary was not asked. */
    public static final CatalogFindings UNKNOWN = new CatalogFindings(false, Optional.empty());

    public CatalogFindings {
        drops = drops.map(List::copyOf);
    }
}
