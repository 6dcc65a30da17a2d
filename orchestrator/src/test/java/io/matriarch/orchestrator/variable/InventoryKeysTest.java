package io.matriarch.orchestrator.variable;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.NamedSetting;
import org.junit.jupiter.api.Test;

class InventoryKeysTest {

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
}
