package io.matriarch.protocol.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.spec.CatalogObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One generation of the catalog: the permission to bring users' roles, databases and privileges to the declared state once. It shrinks
 * to what has failed, and ends when nothing is left.
 *
 * @param openedAt identifies the generation; a counter would repeat in a journal that was restored
 * @param restoredIn the epoch in which the restored data are promoted; only for {@link Cause#RESTORE}
 * @param drops what is still to be dropped, each with its OID
 * @param retries absent until a primary has tried everything; then only these are tried again
 */
public record CatalogOrder(
        Instant openedAt,
        Cause cause,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> restoredIn,
        List<CatalogObject> drops,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Retry>> retries) {

    public CatalogOrder {
        drops = List.copyOf(drops);
        retries = retries.map(List::copyOf);
    }

    /** What has opened a generation. */
    public enum Cause {
        /** An {@code apply} before the cluster has a primary. */
        CREATION,
        APPLY,
        /** Permits only the declared passwords of roles that exist. */
        RESTORE
    }

    /**
     * Something that has failed.
     *
     * @param part such as {@code roles} or {@code database shop}
     * @param statement without its values; absent if the whole part could not be tried
     */
    public record Retry(
            String part,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> statement) {

        /** Its description in messages. */
        public String describe() {
            return statement.orElse(part);
        }
    }

    /** One that no primary has tried yet. */
    public static CatalogOrder opened(Instant at, Cause cause, List<CatalogObject> drops) {
        return new CatalogOrder(at, cause, Optional.empty(), drops, Optional.empty());
    }

    /** What is left of it after an attempt. */
    public CatalogOrder leaving(List<CatalogObject> failedDrops, List<Retry> failed) {
        return new CatalogOrder(openedAt, cause, restoredIn, failedDrops, Optional.of(failed));
    }

    /** Whether both are of one generation. */
    public boolean continues(CatalogOrder other) {
        return openedAt.equals(other.openedAt);
    }

    /** Whether a primary has anything left to do. */
    public boolean hasWork() {
        return !drops.isEmpty() || retries.filter(List::isEmpty).isEmpty();
    }
}
