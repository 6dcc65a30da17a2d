package io.matriarch.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code -Dreference.write} writes the reference anew. */
class InventoryKeysTest {

    private static final Path REFERENCE = Path.of("../docs/inventory-keys.md");

    @Test
    void eachKeyIsDeclaredOnce() {
        assertThat(InventoryKeys.all()).extracting(InventoryKey::name).doesNotHaveDuplicates();
    }

    @Test
    void theDefaultOfANamedSettingIsValidOrAbsent() {
        assertThat(NamedSetting.all())
                .allSatisfy(setting -> assertThat(
                                setting.parser().apply(setting.byDefault()).isPresent())
                        .as(setting.key())
                        .isEqualTo(!setting.byDefault().isEmpty()));
    }

    @Test
    void theReferenceIsCurrent() throws IOException {
        var text = """
                # Inventory keys

                Generated from the declarations in `InventoryKeys` and `NamedSetting` by `InventoryKeysTest`. [inventory.md](inventory.md) explains
                how the keys work together. Sizes take the units `kB`, `MB`, `GB` and `TB` (multiples of 1024), durations `s`, `min`, `h` and `d`.

                Scope *all hosts*: the hosts of a cluster must agree. *Cluster*: the declared primary's value counts. *Fixed*: it cannot be changed
                once the cluster is built.

                | key | default | scope | meaning |
                |---|---|---|---|
                """
                + InventoryKeys.all().stream()
                        .sorted(Comparator.comparing(InventoryKey::name))
                        .map(InventoryKeysTest::row)
                        .collect(Collectors.joining());
        if (System.getProperty("reference.write") != null) {
            Files.writeString(REFERENCE, text);
        }
        assertThat(REFERENCE).hasContent(text);
    }

    private static String row(InventoryKey key) {
        var scope = switch (key.scope()) {
            case SAME_ON_ALL_HOSTS -> "all hosts";
            case CLUSTER -> "cluster";
            case CLUSTER_OR_HOST -> "cluster or host";
            case HOST -> "host";
        };
        return "| `%s` | %s | %s | %s |\n"
                .formatted(
                        key.name(),
                        key.byDefault().isEmpty() ? "" : "`" + key.byDefault() + "`",
                        key.fixed() ? scope + ", fixed" : scope,
                        key.meaning());
    }
}
