package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.system.OsAccount;
import io.matriarch.orchestrator.backup.RepositoryCheck;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Runs repository.sh on this machine, in place of each host. */
public record LocalRepositoryHosts(OsAccount account, Path home) {

    public RepositoryCheck.Verdict judge(RepositoryCheck check) throws IOException, InterruptedException {
        var probe = check.probes().getFirst();
        var words = List.of(
                "timeout",
                "60",
                "sh",
                "-c",
                RemoteScript.read("repository.sh"),
                "sh",
                home.toString(),
                "pg-herd",
                "write");
        var process = new ProcessBuilder(account.command(words))
                .directory(new File("/"))
                .redirectErrorStream(true)
                .start();
        try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write(probe.configuration().value());
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        var reply = SshRepositoryHosts.reply(new ScriptOutput(Optional.of(0), output, ""));
        return check.judge("herd.yml", List.of(new RepositoryCheck.Result(probe, reply)), Instant.now());
    }
}
