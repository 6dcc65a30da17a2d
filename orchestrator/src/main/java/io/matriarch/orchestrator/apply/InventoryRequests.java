package io.matriarch.orchestrator.apply;

import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.operation.Placements;
import io.matriarch.orchestrator.request.ApplyRequest;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.orchestrator.yaml.SecretSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the inventory of a request, and turns its errors into a rejection. */
public final class InventoryRequests {

    private InventoryRequests() {}

    /** One at a time, because the limits bound the memory and the time of one reading. */
    public static synchronized Inventory read(ApplyRequest request, HostLookup lookup) {
        return switch (InventoryParser.parse(
                SafeText.of(request.file()),
                request.text(),
                request.files().orElseGet(TreeMap::new),
                SecretSource.of(request.secrets().orElseGet(TreeMap::new)),
                lookup)) {
            case InventoryReading.Accepted accepted ->
                request.strict().orElse(false) ? withoutUnknownKeys(accepted.inventory()) : accepted.inventory();
            case InventoryReading.Refused refused -> throw refused(refused.errors());
        };
    }

    private static Inventory withoutUnknownKeys(Inventory inventory) {
        var errors = inventory.notices().stream()
                .filter(notice -> notice.kind() == InventoryNotice.Kind.UNKNOWN)
                .map(notice -> new InventoryError(
                        inventory.file(),
                        notice.path(),
                        notice.line(),
                        "",
                        "unknown key, refused in strict mode"
                                + notice.suggestion()
                                        .map("; did you mean %s?"::formatted)
                                        .orElse("")))
                .toList();
        if (!errors.isEmpty()) {
            throw refused(errors);
        }
        return inventory;
    }

    public static void refuseAny(List<Placements.Conflict> conflicts, String file) {
        if (!conflicts.isEmpty()) {
            throw refused(conflicts.stream().map(conflict -> conflict.in(file)).toList());
        }
    }

    public static Rejection refused(List<InventoryError> errors) {
        return new Rejection(
                Fault.INVALID_INVENTORY,
                errors.size() == 1
                        ? "the inventory has 1 error; nothing was changed"
                        : "the inventory has %d errors; nothing was changed".formatted(errors.size()),
                errors.stream().map(InventoryRequests::violation).toList());
    }

    private static Violation violation(InventoryError error) {
        return new Violation(
                Optional.of(error.file()),
                error.line() == 0 ? Optional.empty() : Optional.of(error.line()),
                error.path(),
                Optional.of(error.value()).filter(value -> !value.isEmpty()),
                error.rule());
    }
}
