package io.matriarch.orchestrator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WebhookReaderTest {

    private static final String SECRET = "A".repeat(32);

    private static ConfigReading read(String webhooks) {
        return ConfigLoader.parse("m.conf", "matriarch.webhooks = " + webhooks, Map.of());
    }

    private static List<String> errors(String webhooks) {
        return ((ConfigReading.Invalid) read(webhooks))
                .errors().stream().map(ConfigError::sentence).toList();
    }

    @Test
    void readsAWebhookAndPrintsNeitherUrlNorSecret() {
        var config = ((ConfigReading.Loaded) read("""
                [{ name = chat, url = "https://chat.example.com/T0KEN", secret = %s, events = [switchover], clusters = [pg-test] }]
                """.formatted(SECRET))).config();

        var webhook = config.webhooks().getFirst();
        assertThat(webhook.events().orElseThrow().names()).contains("switchover-started", "switchover-completed");
        assertThat(webhook.clusters()).containsExactly(new ClusterName("pg-test"));
        assertThat(config.toString()).contains("webhook chat").doesNotContain("T0KEN", SECRET);
    }

    @Test
    void namesEveryMistakeAndQuotesNoSecret() {
        var errors = errors("""
                [{ name = a, url = "https://me:T0KEN@example.com", secret = T0KEN, event = [failover] }
                 { name = a, secret = %s, events = [failure], clusters = [] }]
                """.formatted(SECRET));

        assertThat(errors)
                .map(error -> error.substring(0, error.indexOf(": ", error.indexOf("webhooks"))))
                .containsExactly(
                        "m.conf:1: matriarch.webhooks[0].event",
                        "m.conf:1: matriarch.webhooks[0].url",
                        "m.conf:1: matriarch.webhooks[0].secret",
                        "m.conf:2: matriarch.webhooks[1].name",
                        "m.conf:2: matriarch.webhooks[1].url",
                        "m.conf:2: matriarch.webhooks[1].events",
                        "m.conf:2: matriarch.webhooks[1].clusters");
        assertThat(errors).noneMatch(error -> error.contains("T0KEN"));
        assertThat(errors("{ secret = T0KEN }"))
                .containsExactly("m.conf:1: matriarch.webhooks: expected a list of objects with name, url and secret");
    }
}
