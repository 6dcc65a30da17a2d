package io.matriarch.app.cli.host;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.request.AbortRequest;
import io.matriarch.orchestrator.request.HostRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.protocol.id.ClusterName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "host",
        description = "List, drain, patch and replace hosts.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  matriarch host list", "  matriarch host maintain --upgrade-packages --reboot"})
public final class HostCommand extends CommandGroup {

    static final String HOSTS = "/v1/hosts";
    static final String HOST = "A host's address, its name in the inventory, or its instance.";
    private static final String FORCE =
            "Accept that commits wait, that no failover is left, or that an etcd loses its majority.";

    private HostCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new HostCommand())
                .addSubcommand(new ListHosts(shell))
                .addSubcommand(new Drain(shell))
                .addSubcommand(new Undrain(shell))
                .addSubcommand(new Maintain(shell))
                .addSubcommand(new Abort(shell))
                .addSubcommand(new HostReplaceCommand(shell));
    }

    static void print(Shell shell, HostsBody body) {
        var table = new Table("Host", "Instance", "Role", "etcd", "State", "Note");
        for (var host : body.hosts()) {
            table.add(
                    host.host(),
                    host.instance(),
                    host.leader() ? "leader" : "replica",
                    host.etcd().orElse(""),
                    stateOf(host),
                    Stream.of(
                                    host.differs(),
                                    host.obstacle(),
                                    host.failure().map("its last operation failed: %s"::formatted))
                            .flatMap(Optional::stream)
                            .collect(Collectors.joining("; ")));
        }
        table.lines().forEach(shell::say);
    }

    static String stateOf(HostsBody.Entry host) {
        return host.phase().filter(phase -> !phase.equals("ended")).orElse("in service");
    }

    @Command(
            name = "list",
            description = "List the hosts, what they carry, and how far their maintenance is.",
            footer = {"", "Examples:", "  matriarch host list", "  matriarch host list --output json"})
    static final class ListHosts extends ClientCommand {

        @Mixin
        private final OutputOption output = new OutputOption();

        ListHosts(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var body = server.get(HOSTS, HostsBody.class);
            output.show(shell(), body, () -> print(shell(), body));
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "drain",
            description = "Move the primary, readers and etcd's leadership off a host, and stop its instance.",
            footer = {
                "",
                "Examples:",
                "  matriarch host drain 10.10.10.12 --dry-run",
                "  matriarch host drain 10.10.10.12"
            })
    static final class Drain extends HostChangeCommand {

        @Parameters(index = "0", paramLabel = "HOST", description = HOST)
        private String host = "";

        @Option(names = "--force", description = FORCE)
        private boolean force;

        Drain(Shell shell) {
            super(shell);
        }

        @Override
        HostsBody begin(ServerClient server) {
            return post(
                    server,
                    HOSTS + "/drain",
                    new HostRequests.Drain(host, Optional.of(force), Optional.empty()),
                    HostsBody.class);
        }
    }

    @Command(
            name = "undrain",
            description = "Start the instance of a drained host, and return it to service once it has caught up.",
            footer = {"", "Examples:", "  matriarch host undrain 10.10.10.12"})
    static final class Undrain extends HostChangeCommand {

        @Parameters(index = "0", paramLabel = "HOST", description = HOST)
        private String host = "";

        Undrain(Shell shell) {
            super(shell);
        }

        @Override
        HostsBody begin(ServerClient server) {
            return post(server, HOSTS + "/undrain", new HostRequests.Undrain(host), HostsBody.class);
        }
    }

    @Command(
            name = "maintain",
            description =
                    "Go through hosts in waves: drain, run /etc/matriarch-maintain if it exists, reboot, check, return.",
            footer = {
                "",
                "Examples:",
                "  matriarch host maintain --upgrade-packages --reboot --dry-run",
                "  matriarch host maintain --cluster pg-test --reboot",
                "  matriarch host maintain 10.10.10.12 10.10.10.13 --upgrade-packages",
                "",
                "It stops at the first failure. The orchestrator does the work, so it goes on if this command is interrupted."
            })
    static final class Maintain extends HostChangeCommand {

        @Parameters(paramLabel = "HOST", arity = "0..*", description = HOST + " The default is all.")
        private @Nullable List<String> hosts;

        @Option(names = "--cluster", paramLabel = "NAME", description = "Only the hosts of this cluster.")
        private @Nullable ClusterName cluster;

        @Option(names = "--upgrade-packages", description = "Upgrade all installed packages first.")
        private boolean upgradePackages;

        @Option(names = "--reboot", description = "Reboot each host.")
        private boolean reboot;

        @Option(names = "--force", description = FORCE)
        private boolean force;

        Maintain(Shell shell) {
            super(shell);
        }

        @Override
        HostsBody begin(ServerClient server) {
            return post(
                    server,
                    HOSTS + "/maintain",
                    new HostRequests.Maintain(
                            Optional.ofNullable(hosts),
                            Optional.ofNullable(cluster).map(ClusterName::value),
                            Optional.of(upgradePackages),
                            Optional.of(reboot),
                            Optional.of(force),
                            Optional.empty()),
                    HostsBody.class);
        }
    }

    @Command(
            name = "abort",
            description =
                    "Abort host maintenance in all clusters. A running command or reboot is awaited, and its host returns.",
            footer = {"", "Examples:", "  matriarch host abort"})
    static final class Abort extends PlannedCommand {

        Abort(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var running = server.get(HOSTS, HostsBody.class).hosts().stream()
                    .filter(host -> host.busy() && host.kind().equals(Optional.of("host-maintenance")))
                    .map(host -> Map.entry(new ClusterName(host.cluster()), host.operation()))
                    .distinct()
                    .toList();
            if (running.isEmpty()) {
                throw CliFailure.failed("no host maintenance is in progress");
            }
            var isAborted = false;
            var plans = new ArrayList<PlanBody>();
            for (var part : running) {
                try {
                    var answer = post(
                            server,
                            Paths.cluster(part.getKey()) + "/abort",
                            new AbortRequest(part.getValue(), Optional.empty()),
                            AnswerBody.class);
                    plans.addAll(answer.plans().orElse(List.of()));
                    if (isDryRun()) {
                        show(answer);
                    } else {
                        forText().say(part.getKey() + ": aborted");
                    }
                    isAborted = true;
                } catch (CliFailure refusal) {
                    // The first abort ends what is queued in the other clusters.
                    if (!isAborted) {
                        throw refusal;
                    }
                    shell().warn(part.getKey() + ": " + refusal.sentence());
                }
            }
            format().show(shell(), Map.of("plans", plans), () -> {});
            return ExitCode.DONE;
        }
    }
}
