package io.matriarch.app.cli.host;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.app.runtime.WallClock;
import io.matriarch.orchestrator.prepare.Doctor;
import io.matriarch.orchestrator.survey.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "doctor",
        description = "Check the orchestrator, etcd and the hosts, and print a remedy for each problem.",
        footer = {
            "",
            "Examples:",
            "  sudo matriarch doctor",
            "  sudo matriarch doctor inventory.yml --output json",
            "",
            "Runs on the orchestrator's machine and changes nothing. Exits with 1 if it finds an error."
        })
public final class DoctorCommand implements Subcommand, Callable<Integer> {

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private HostOptions shared;

    @Mixin
    final HelpOption help = new HelpOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "INVENTORY",
            description = "Inventory whose hosts to check (default: the clusters of the running server).")
    private @Nullable Path inventory;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    @Override
    public Integer call() {
        var shell = shared.shell();
        try {
            var findings = inventory == null
                    ? Doctor.check(shared.options(), WallClock.system())
                    : Doctor.check(shared.options(), shared.inventory(inventory), WallClock.system());
            switch (output) {
                case json -> shell.say(FindingLines.json(findings));
                case text -> {
                    FindingLines.text(findings).forEach(shell::say);
                    shell.say(FindingLines.summary(findings));
                }
            }
            return Finding.anyError(findings) ? ExitCode.FAILED : ExitCode.DONE;
        } catch (IOException failed) {
            throw CliFailure.failed("cannot use a temporary file: " + failed);
        }
    }
}
