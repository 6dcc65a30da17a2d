package io.matriarch.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import io.matriarch.orchestrator.config.ConfigWarnings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientTokenTest {

    private final Map<String, String> environment = new TreeMap<>();

    @Test
    void theEnvironmentComesFirstThenTheUsersFileThenTheLocalServers(@TempDir Path home) throws IOException {
        environment.put("HOME", home.toString());
        var packaged = Files.writeString(home.resolve("admin.token"), "of-the-server\n");
        var own = Files.createFile(
                Files.createDirectories(home.resolve(".config/matriarch")).resolve("token"));
        assertThat(find(ServerClient.DEFAULT_URL, packaged)).contains("of-the-server");
        assertThat(find("http://10.0.0.1:7400", packaged)).isEmpty();

        Files.writeString(own, "own\n");
        assertThat(find(ServerClient.DEFAULT_URL, packaged)).contains("own");

        environment.put("MATRIARCH_TOKEN", "given");
        assertThat(find(ServerClient.DEFAULT_URL, packaged)).contains("given");
    }

    @Test
    void theTokenOfTheAccountsOwnServerGoesOnlyToItsPortOnLoopback(@TempDir Path home) throws IOException {
        environment.put("HOME", home.toString());
        var none = home.resolve("none");
        Files.writeString(
                Files.createDirectories(home.resolve(".config/matriarch")).resolve("server-7401.token"), "own\n");

        assertThat(find("http://127.0.0.1:7401", none)).contains("own");
        assertThat(find("http://localhost:7401", none)).contains("own");
        assertThat(find("http://127.0.0.1:7402", none)).isEmpty();
        assertThat(find("http://10.0.0.1:7401", none)).isEmpty();
    }

    @Test
    void thePackagedConfigurationRequiresTheTokenThatRootFinds() {
        var loaded =
                (ConfigReading.Loaded) ConfigLoader.load(Path.of("../packaging/examples/matriarch.conf"), Map.of());

        assertThat(loaded.config().http().tokenFile()).contains(ClientToken.PACKAGED);
        assertThat(ConfigWarnings.of(loaded.config())).isEmpty();
    }

    private Optional<String> find(String url, Path packaged) {
        var nowhere = new PrintWriter(Writer.nullWriter());
        var shell = new Shell(nowhere, nowhere, environment, Ticker.system(), Pause.real());
        return ClientToken.find(shell, List.of(URI.create(url)), packaged);
    }
}
