package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.simulator.installation.OrchestratorProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code simulate --live --profile operations} from the product's jar. Needs root. */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
final class OperationRoundsSystemIT {

    @Test
    void threeRoundsShareALabAndAreReportedAsJson(@TempDir Path directory) throws Exception {
        var out = directory.resolve("stdout");
        var err = directory.resolve("stderr");
        var process = new ProcessBuilder(
                        OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                        "-XX:-UseBASE64Intrinsics",
                        "-jar",
                        OrchestratorProcess.ownJar().toString(),
                        "simulate",
                        "--live",
                        "--profile=operations",
                        "--seeds=1..3",
                        "--network=mxop:10.97.49",
                        "--output=json",
                        "--out=" + directory)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroy();
        }

        var text = Files.readString(err);
        System.out.println(text);
        assertThat(process.exitValue()).as(text).isZero();
        assertThat(text).containsOnlyOnce("a new lab").contains("left out: Patroni", "PASS 3 of 3");
        assertThat(directory.resolve("report.json")).hasSameTextualContentAs(out);
        var rounds = WireJson.lenient().readTree(out.toFile()).path("rounds");
        assertThat(rounds.findValuesAsText("operation")).containsExactly("reinit", "rolling-restart", "backup");
        assertThat(rounds.findValues("acknowledged")).hasSize(3).allMatch(count -> count.asInt() > 0);
    }
}
