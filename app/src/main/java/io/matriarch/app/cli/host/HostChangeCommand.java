package io.matriarch.app.cli.host;

import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.orchestrator.wire.HostsBody;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import picocli.CommandLine.Option;

/** Starts work on hosts, and prints each host's phases until it has ended. */
abstract class HostChangeCommand extends PlannedCommand {

    private static final Duration POLL = Duration.ofSeconds(1);

    /** The orchestrator may run on a host that is rebooted. */
    private static final Duration WITHOUT_SERVER = Duration.ofMinutes(15);

    @Option(
            names = "--no-wait",
            description = "Return once the work is queued; `matriarch host list` shows its progress.")
    private boolean noWait;

    HostChangeCommand(Shell shell) {
        super(shell);
    }

    /** The answer has no operation in a dry run. */
    abstract HostsBody begin(ServerClient server);

    @Override
    public final int run(ServerClient server) {
        var begun = begin(server);
        begun.warnings().forEach(shell()::warn);
        if (begun.operation().isEmpty() || noWait) {
            format().show(shell(), begun, () -> {
                HostCommand.print(shell(), begun);
                if (isDryRun()) {
                    show(begun);
                }
                shell().say(begun.operation()
                        .map("started the operation %s"::formatted)
                        .orElse("this is the plan, in its order; nothing was changed"));
            });
            return ExitCode.DONE;
        }
        var ended = follow(server, begun);
        format().show(shell(), ended, () -> {});
        var failure = ended.hosts().stream()
                .filter(host -> host.failure().isPresent())
                .min(Comparator.comparing(host -> host.failure().orElseThrow().startsWith(MaintenanceWaves.NOT_BEGUN)));
        if (failure.isPresent()) {
            throw CliFailure.failed("%s: %s"
                    .formatted(failure.get().host(), failure.get().failure().orElseThrow()));
        }
        say("completed");
        return ExitCode.DONE;
    }

    /** Standard output has only the result if that is JSON. */
    final void say(String line) {
        forText().say(line);
    }

    private HostsBody follow(ServerClient server, HostsBody begun) {
        var said = new HashMap<String, String>();
        begun.hosts().forEach(host -> said.put(host.instance(), ""));
        for (var hosts = begun.hosts(); ; ) {
            var done = begun.hosts().size()
                    - hosts.stream().filter(HostsBody.Entry::busy).count();
            for (var host : hosts) {
                var state = HostCommand.stateOf(host)
                        + host.failure()
                                .or(host::obstacle)
                                .map(": %s"::formatted)
                                .orElse("");
                if (!state.equals(said.put(host.instance(), state))) {
                    say("[%d/%d] %s (%s) %s".formatted(done, said.size(), host.host(), host.instance(), state));
                }
            }
            if (done == said.size()) {
                return new HostsBody(begun.operation(), hosts, begun.warnings());
            }
            shell().rest(POLL);
            hosts = new ServerRetry(shell())
                            .askUntil(
                                    shell().deadline(WITHOUT_SERVER),
                                    () -> server.get(HostCommand.HOSTS, HostsBody.class))
                            .hosts()
                            .stream()
                            .filter(host -> host.operation().equals(begun.operation()))
                            .toList();
        }
    }
}
