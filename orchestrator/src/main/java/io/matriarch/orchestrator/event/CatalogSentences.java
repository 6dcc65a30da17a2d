package io.matriarch.orchestrator.event;

import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.spec.CatalogObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The sentences for events about roles, databases and privileges. */
final class CatalogSentences {

    private CatalogSentences() {}

    static String of(CatalogChangeOrdered e) {
        var what = switch (e.order().cause()) {
            case CREATION, APPLY -> "applying the declared roles, databases and privileges";
            case RESTORE -> "setting the declared passwords again after the restore";
        };
        return what + listed("; dropping ", e.order().drops());
    }

    static String of(CatalogChanged e) {
        var count = e.changes().size();
        var what = e.rest().cause() == CatalogOrder.Cause.RESTORE ? "passwords" : "roles, databases and privileges";
        return "%s applied the declared %s%s%s%s"
                .formatted(
                        e.instance(),
                        what,
                        count == 0 ? "" : count == 1 ? " with 1 change" : " with %s changes".formatted(count),
                        listed("; dropped ", e.dropped()),
                        e.rest().hasWork() ? "; what has failed is retried" : "");
    }

    static List<String> details(CatalogChanged e) {
        var lines = new ArrayList<>(e.changes());
        e.rest().drops().forEach(object -> lines.add("failed: the drop of " + object.describe()));
        e.rest().retries().orElse(List.of()).forEach(retry -> lines.add("failed: " + retry.describe()));
        return lines;
    }

    static String of(CatalogChangeAbandoned e) {
        return "the change of roles, databases and privileges was aborted: " + e.reason()
                + listed("; no longer to be dropped: ", e.drops());
    }

    static String of(CatalogRepaired e) {
        return "%s restored what Matriarch relies on in the catalog: %s"
                .formatted(e.instance(), String.join("; ", e.repair().statements()));
    }

    private static String listed(String prefix, List<CatalogObject> objects) {
        return objects.isEmpty()
                ? ""
                : objects.stream().map(CatalogObject::describe).collect(Collectors.joining(", ", prefix, ""));
    }
}
