package io.matriarch.orchestrator.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.matriarch.orchestrator.inventory.InventoryReading.Accepted;
import io.matriarch.orchestrator.inventory.InventoryReading.Refused;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ListAssert;

/** Inventories for tests, and what one says about how they were read. */
public final class Inventories {

    public static final String FILE = "herd.yml";

    private Inventories() {}

    /** One cluster {@code orders} of three, with these lines among the variables of its group. */
    public static String ordersWith(String... variables) {
        return """
                all:
                  children:
                    orders:
                      hosts:
                        10.1.0.1: { pg_seq: 1, pg_role: primary }
                        10.1.0.2: { pg_seq: 2, pg_role: replica }
                        10.1.0.3: { pg_seq: 3, pg_role: offline }
                      vars:
                        pg_cluster: orders
                """ + String.join("\n", variables).indent(8);
    }

    public static Inventory accepted(String text) {
        return accepted(text, Map.of());
    }

    private static Inventory accepted(String text, Map<String, String> files) {
        return switch (InventoryParser.parse(FILE, text, files)) {
            case Accepted ok -> ok.inventory();
            case Refused no -> fail("refused: " + no.errors());
        };
    }

    /** Whether {@link #orders} can have these variables. */
    public static boolean accepts(String... variables) {
        return InventoryParser.parse(FILE, ordersWith(variables), Map.of()) instanceof Accepted;
    }

    public static DeclaredCluster orders(String... variables) {
        return cluster(accepted(ordersWith(variables)), "orders");
    }

    /** The same with files that the variables name. */
    public static DeclaredCluster orders(Map<String, String> files, String... variables) {
        return cluster(accepted(ordersWith(variables), files), "orders");
    }

    public static DeclaredCluster cluster(Inventory inventory, String name) {
        return inventory.cluster(new ClusterName(name)).orElseThrow();
    }

    public static List<InventoryError> refused(String text) {
        return switch (InventoryParser.parse(FILE, text, Map.of())) {
            case Accepted ok -> fail("accepted: " + ok.inventory());
            case Refused no -> no.errors();
        };
    }

    /** The sentences of what is wrong, one an error. */
    public static ListAssert<String> assertErrors(String text) {
        return assertThat(refused(text).stream().map(InventoryError::sentence).toList());
    }

    /** The only sentence of what is wrong. */
    public static void assertError(String text, String... parts) {
        assertErrors(text).singleElement().asString().contains(parts);
    }

    public static ListAssert<String> assertNotices(Inventory inventory, InventoryNotice.Kind kind) {
        return assertThat(inventory.notices().stream()
                .filter(notice -> notice.kind() == kind)
                .map(InventoryNotice::sentence)
                .toList());
    }
}
