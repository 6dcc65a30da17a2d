package io.matriarch.app.cli.host;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.Standing;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.InterruptMessage;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.HostsBody;
import java.time.Duration;
import java.util.HashMap;
import picocli.CommandLine.Option;

/** Starts work on hosts, and prints each host's phases until it has ended. */
abstract class HostChangeCommand extends PlannedCommand {

    private static final Duration POLL = Duration.ofSeconds(1);

    /** The orchestrator may run on a host that is rebooted. */
    private static final Duration WITHOUT_SERVER = Duration.ofMinutes(15);

    private static final String CONTINUES = "the work continues on the server, see matriarch host list";

    @Option(
            names = "--no-wait",
            description = "Return once the work is queued; `matriarch host list` shows its progress.")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "Maximum time to wait, e.g. 30m (default: 48h). The operation continues on the server.")
    private Duration timeout = Duration.ofDays(2);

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
        var operation = begun.operation().get();
        var seen = InterruptMessage.during(shell(), CONTINUES, () -> follow(server, begun));
        format().show(shell(), new HostsBody(begun.operation(), seen.hosts(), begun.warnings()), () -> {});
        if (seen.failure().isPresent() || seen.busy() > 0) {
            throw CliFailure.failed(seen.failure().orElseGet(() -> Standing.timedOut(operation, timeout))
                    + (seen.busy() > 0 ? "; " + CONTINUES : "")
                    + seen.standing());
        }
        say("completed");
        return ExitCode.DONE;
    }

    /** Standard output has only the result if that is JSON. */
    final void say(String line) {
        forText().say(line);
    }

    /** Returns once the outcome is known, or at the timeout. */
    private HostsProgress follow(ServerClient server, HostsBody begun) {
        var said = new HashMap<String, String>();
        var all = begun.hosts().size();
        var giveUpAt = shell().deadline(timeout);
        for (var seen = new HostsProgress(begun.hosts()); ; ) {
            for (var host : seen.hosts()) {
                var state = HostCommand.stateOf(host)
                        + host.failure()
                                .or(host::obstacle)
                                .map(": %s"::formatted)
                                .orElse("");
                if (!state.equals(said.put(host.instance(), state))) {
                    say("[%d/%d] %s (%s) %s".formatted(all - seen.busy(), all, host.host(), host.instance(), state));
                }
            }
            if (seen.isDecided() || shell().isPast(giveUpAt)) {
                return seen;
            }
            shell().rest(POLL);
            var before = seen;
            seen = new ServerRetry(shell())
                    .askUntil(
                            Math.min(giveUpAt, shell().deadline(WITHOUT_SERVER)),
                            () -> before.seeing(
                                    server.get(HostCommand.HOSTS, HostsBody.class)
                                            .hosts(),
                                    cluster -> server.get(Paths.cluster(cluster), ClusterBody.class)
                                            .rows()));
        }
    }
}
