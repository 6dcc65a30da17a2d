package io.matriarch.orchestrator.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.orchestrator.event.EventTypes;
import io.matriarch.orchestrator.webhook.SigningKey;
import io.matriarch.orchestrator.webhook.Webhook;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The entries of {@code matriarch.webhooks}. No error quotes a secret or a URL, which may hold a token. */
final class WebhookReader {

    private static final String KEY = "webhooks";
    private static final List<String> FIELDS = List.of("name", "url", "secret", "events", "clusters");

    private final SettingReader settings;
    private final Set<String> names = new TreeSet<>();

    WebhookReader(SettingReader settings) {
        this.settings = settings;
    }

    List<Webhook> read() {
        var webhooks = new ArrayList<Webhook>();
        var entries = settings.objects(KEY, "a list of objects with name, url and secret");
        for (var index = 0; index < entries.size(); index++) {
            new Entry("%s[%d].".formatted(KEY, index), entries.get(index))
                    .read()
                    .ifPresent(webhooks::add);
        }
        return webhooks;
    }

    private final class Entry {

        private final String prefix;
        private final Config entry;

        Entry(String prefix, Config entry) {
            this.prefix = prefix;
            this.entry = entry;
        }

        Optional<Webhook> read() {
            new TreeSet<>(entry.root().keySet())
                    .stream()
                            .filter(field -> !FIELDS.contains(field))
                            .forEach(field ->
                                    refuse(field, "", "unknown setting" + SpellingSuggestion.question(field, FIELDS)));
            var name = text(
                    "name", "1 to 63 letters, digits, _ and -", text -> SettingReader.matching(text, "[\\w-]{1,63}"));
            name.filter(known -> !names.add(known))
                    .ifPresent(twice -> refuse("name", twice, "another webhook has this name"));
            var url = text("url", "an http:// or https:// URL without a user or password", WebhookReader::url);
            var key = text("secret", SigningKey.RULE, text -> new SigningKey(new Secret(text)));
            var events = list("events", words -> EventTypes.parse(String.join(",", words)));
            var clusters = list(
                    "clusters", words -> words.stream().map(ClusterName::new).toList());
            return name.isPresent() && url.isPresent() && key.isPresent()
                    ? Optional.of(new Webhook(name.get(), url.get(), key.get(), events, clusters.orElse(List.of())))
                    : Optional.empty();
        }

        private <T> Optional<T> text(String field, String rule, Function<String, T> read) {
            try {
                return Optional.of(read.apply(entry.getString(field)));
            } catch (ConfigException.Missing absent) {
                return refuse(field, "", "is required: " + rule);
            } catch (ConfigException.WrongType | IllegalArgumentException invalid) {
                return refuse(field, field.equals("name") ? shown(field) : "***", "expected " + rule);
            }
        }

        private <T> Optional<T> list(String field, Function<List<String>, T> read) {
            if (!entry.hasPath(field)) {
                return Optional.empty();
            }
            try {
                var words = entry.getStringList(field);
                Require.that(!words.isEmpty(), "must not be empty; omit it for all %s", field);
                return Optional.of(read.apply(words));
            } catch (ConfigException.WrongType notAList) {
                return refuse(field, shown(field), "expected a list of names");
            } catch (IllegalArgumentException invalid) {
                return refuse(field, shown(field), String.valueOf(invalid.getMessage()));
            }
        }

        private String shown(String field) {
            return String.valueOf(entry.getAnyRef(field));
        }

        private <T> Optional<T> refuse(String field, String shown, String rule) {
            settings.refuse(
                    prefix + field,
                    entry.root().getOrDefault(field, entry.root()).origin().lineNumber(),
                    shown,
                    rule);
            return Optional.empty();
        }
    }

    private static URI url(String text) {
        var url = URI.create(SettingReader.matching(text, "https?://\\S{1,2048}"));
        Require.that(url.getHost() != null && url.getUserInfo() == null && url.getPort() <= 65_535, "not a usable URL");
        return url;
    }
}
