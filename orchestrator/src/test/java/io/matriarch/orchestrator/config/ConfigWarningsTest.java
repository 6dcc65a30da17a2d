package io.matriarch.orchestrator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigWarningsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data-directory = d                                                         | ''
            http.require-token = false                                                 | api-token
            http.token-file = not-there-yet                                            | ''
            http.token = short                                                         | api-token
            http.token = a-token-of-sixteen                                            | ''
            http { listen = "0.0.0.0:7400", token = a-token-of-sixteen }               | api-tls
            http { listen = "10.0.0.1:7400", token-file = t }                          | api-tls
            http.token-file = t, etcd.endpoints = ["http://[::1]:2379"]                | ''
            http.token-file = t, etcd.endpoints = ["http://10.0.0.1:2379"]             | etcd-tls
            http.token-file = t, etcd.endpoints = ["https://10.0.0.1:2379"]            | ''
            http.token-file = t, journal.url = "jdbc:postgresql://localhost:5432/m"    | journal-key
            http.token-file = t, journal.url = "jdbc:postgresql://127.0.0.1,db:5433/m" | journal-tls journal-key
            http.token-file = t, journal.url = "jdbc:postgresql://db/m?sslmode=require" | journal-tls journal-key
            http.token-file = t, journal.key-file = k, journal.url = "jdbc:postgresql://db/m?a=b&sslmode=verify-full" | ''
            """)
    void namesWhatIsUnsafe(String settings, String checks) {
        var loaded = (ConfigReading.Loaded) ConfigLoader.parse("m.conf", "matriarch { " + settings + " }", Map.of());

        assertThat(ConfigWarnings.of(loaded.config()).stream()
                        .map(ConfigWarnings.Warning::check)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(checks);
    }
}
