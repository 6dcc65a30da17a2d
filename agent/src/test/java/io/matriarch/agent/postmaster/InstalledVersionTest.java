package io.matriarch.agent.postmaster;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledVersionTest {

    private int asked;

    @Test
    void asksAgainOnlyWhenTheProgramIsReplaced(@TempDir Path bin) throws IOException {
        var program = Files.writeString(bin.resolve("postgres"), "postgres (PostgreSQL) 15.9 (Debian 15.9-1)");
        var installed =
                new InstalledVersion(() -> new Programs.Search.Found(new Programs(bin, 15)), this::read, Runnable::run);
        assertThat(List.of(version(installed), version(installed))).containsOnly("15.9");
        assertThat(asked).isOne();

        Files.delete(program);
        assertThat(version(installed)).isEmpty();
        Files.writeString(program, "postgres (PostgreSQL) 15.10");
        assertThat(version(installed)).isEqualTo("15.10");
    }

    @Test
    void aBetaIsReleaseZero() {
        assertThat(InstalledVersion.parse("postgres (PostgreSQL) 19beta1")).contains(new ServerVersion(190_000));
    }

    private Optional<ServerVersion> read(Path program) {
        asked++;
        try {
            return InstalledVersion.parse(Files.readString(program));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private static String version(InstalledVersion installed) {
        var running = new PostgresReport(
                PostgresReport.ServerState.RUNNING,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.of(150_009),
                Optional.empty());
        return installed
                .addTo(running.with(ParameterReport.NONE))
                .parameters()
                .flatMap(ParameterReport::installed)
                .map(ServerVersion::toString)
                .orElse("");
    }
}
