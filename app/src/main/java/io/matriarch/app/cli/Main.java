package io.matriarch.app.cli;

import io.matriarch.app.cli.access.CaCommand;
import io.matriarch.app.cli.access.TokenCommand;
import io.matriarch.app.cli.activity.ActivityCommand;
import io.matriarch.app.cli.backup.BackupCommand;
import io.matriarch.app.cli.backup.BackupsCommand;
import io.matriarch.app.cli.backup.RestoreCommand;
import io.matriarch.app.cli.backup.TakeOverCommand;
import io.matriarch.app.cli.explain.ExplainCommand;
import io.matriarch.app.cli.explain.ReplayCommand;
import io.matriarch.app.cli.explain.RiskCommand;
import io.matriarch.app.cli.explain.SlaCommand;
import io.matriarch.app.cli.failover.FailoverCommand;
import io.matriarch.app.cli.failover.PauseCommand;
import io.matriarch.app.cli.failover.ReinitCommand;
import io.matriarch.app.cli.failover.ResumeCommand;
import io.matriarch.app.cli.failover.SwitchoverCommand;
import io.matriarch.app.cli.handover.AdoptCommand;
import io.matriarch.app.cli.handover.ReleaseCommand;
import io.matriarch.app.cli.host.HostCommand;
import io.matriarch.app.cli.inventory.ApplyCommand;
import io.matriarch.app.cli.inventory.RemoveCommand;
import io.matriarch.app.cli.job.BranchCommand;
import io.matriarch.app.cli.job.CheckCommand;
import io.matriarch.app.cli.job.DrillCommand;
import io.matriarch.app.cli.journal.AuditCommand;
import io.matriarch.app.cli.journal.JournalCommand;
import io.matriarch.app.cli.logical.ImportCommand;
import io.matriarch.app.cli.logs.LogsCommand;
import io.matriarch.app.cli.operation.AbortCommand;
import io.matriarch.app.cli.operation.OperationsCommand;
import io.matriarch.app.cli.operation.ScheduleCommand;
import io.matriarch.app.cli.pgbouncer.ReconnectCommand;
import io.matriarch.app.cli.rollout.RestartCommand;
import io.matriarch.app.cli.rotation.RotateCommand;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandsByTask;
import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.app.cli.shell.Terminal;
import io.matriarch.app.cli.site.SiteCommand;
import io.matriarch.app.cli.status.EventsCommand;
import io.matriarch.app.cli.status.ListCommand;
import io.matriarch.app.cli.status.ServicesCommand;
import io.matriarch.app.cli.upgrade.UpgradeCommand;
import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.CarrierThreads;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.server.Server;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The product's entry point: finds the command and runs it. Akka is loaded by the commands that need it, and no other. */
@Command(
        name = "matriarch",
        description = "High availability for PostgreSQL, with a journal of every decision.",
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "",
        footer = {
            "",
            "Examples:",
            "  matriarch demo --once --fault postmaster",
            "  matriarch apply inventory.yml --dry-run",
            "  matriarch switchover pg-test",
            "",
            "Options that mean the same everywhere:",
            "  --dry-run  show the plan, and change nothing",
            "  --yes      do not ask before a harmful step; a script is never asked",
            "  --force    overrule the guard that has refused the command",
            "  --at       start later; --time names a moment in the past; --timeout limits the wait",
            "  --output   text or json",
            "",
            "Environment:",
            "  MATRIARCH_URL      server URLs, comma-separated (default: http://127.0.0.1:7400)",
            "  MATRIARCH_TOKEN    API bearer token (default: from ~/.config/matriarch/token)",
            "  MATRIARCH_CA_FILE  root certificates for https:// URLs (default: the JVM's trust store)",
            "",
            "Exit codes: 0 success, 1 refused or failed (reason on stderr), 2 usage error, 3 server unreachable.",
            "Run 'matriarch COMMAND --help' for the options of a command."
        })
public final class Main implements Runnable {

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean version;

    @Spec
    private @Nullable CommandSpec spec;

    private Main() {}

    public static void main(String[] args) {
        CarrierThreads.provide();
        var shell = new Shell(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                System.getenv(),
                Ticker.system(),
                Pause.real(),
                Terminal.system());
        System.exit(run(shell, args));
    }

    /** Runs one command line and returns its exit code. */
    static int run(Shell shell, String... args) {
        // A restarted agent has seconds to renew a lease, and building the other commands takes part of them.
        var commands = args.length > 0 && args[0].equals("agent")
                ? new CommandLine(new Main()).addSubcommand(new AgentCommand())
                : allCommands(shell);
        return commands.setOut(shell.out())
                .setErr(shell.err())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(ClusterName.class, named(ClusterName::new))
                .registerConverter(InstanceId.class, named(InstanceId::parse))
                .setParameterExceptionHandler((mistake, _) -> onMistake(shell, mistake))
                .setExecutionExceptionHandler((failure, command, parsed) -> onFailure(shell, failure))
                .execute(args);
    }

    /** The built-in commands, followed by those that are registered as a {@link Subcommand}. */
    static CommandLine allCommands(Shell shell) {
        var commands = new CommandLine(new Main());
        for (var command : commands(shell)) {
            commands.addSubcommand(command);
        }
        ServiceLoader.load(Subcommand.class).forEach(commands::addSubcommand);
        commands.getHelpSectionMap()
                .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandsByTask());
        return commands;
    }

    private static Object[] commands(Shell shell) {
        return new Object[] {
            new ServerCommand(config -> Server.run(Optional.ofNullable(config), shell.environment(), shell.err())),
            new AgentCommand(),
            new ApplyCommand(shell),
            new AdoptCommand(shell),
            new ReleaseCommand(shell),
            new ListCommand(shell),
            new ServicesCommand(shell),
            new ActivityCommand(shell),
            new ReconnectCommand(shell),
            new SwitchoverCommand(shell),
            new FailoverCommand(shell),
            SiteCommand.withSubcommands(shell),
            ImportCommand.withSubcommands(shell),
            HostCommand.withSubcommands(shell),
            new PauseCommand(shell),
            new ResumeCommand(shell),
            new RestartCommand(shell),
            new UpgradeCommand(shell),
            ScheduleCommand.withSubcommands(shell),
            new OperationsCommand(shell),
            new AbortCommand(shell),
            new ReinitCommand(shell),
            new RotateCommand(shell),
            new BackupCommand(shell),
            new BackupsCommand(shell),
            new RestoreCommand(shell),
            new TakeOverCommand(shell),
            new DrillCommand(shell),
            BranchCommand.withSubcommands(shell),
            new CheckCommand(shell),
            new RemoveCommand(shell),
            new EventsCommand(shell),
            new LogsCommand(shell),
            new ReplayCommand(shell),
            new ExplainCommand(shell),
            new RiskCommand(shell),
            new SlaCommand(shell),
            JournalCommand.withSubcommands(shell),
            TokenCommand.withSubcommands(shell),
            AuditCommand.withSubcommands(shell),
            CaCommand.withSubcommands(shell),
        };
    }

    /** Shows the whole help only if no command was named, so that the error stays on the screen. */
    private static int onMistake(Shell shell, CommandLine.ParameterException mistake) {
        var command = mistake.getCommandLine();
        shell.err().println(mistake.getMessage());
        var meant = meantCommand(mistake);
        meant.ifPresent(name -> shell.err()
                .printf("Did you mean: %s %s?%n", command.getCommandSpec().qualifiedName(), name));
        if (meant.isPresent()
                || CommandLine.UnmatchedArgumentException.printSuggestions(mistake, shell.err())
                || command.getParent() != null) {
            shell.err().printf("See '%s --help'.%n", command.getCommandSpec().qualifiedName());
        } else {
            command.usage(shell.err());
        }
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    /** By edits. picocli compares pairs of letters, of which a short word with two swapped has none left. */
    private static Optional<String> meantCommand(CommandLine.ParameterException mistake) {
        return mistake instanceof CommandLine.UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()
                ? unmatched.getUnmatched().stream()
                        .findFirst()
                        .flatMap(word -> SpellingSuggestion.of(
                                word, mistake.getCommandLine().getSubcommands().keySet()))
                : Optional.empty();
    }

    private static int onFailure(Shell shell, Exception failure) throws Exception {
        if (failure instanceof CliFailure expected) {
            shell.warn("matriarch: " + expected.sentence());
            return expected.exitCode();
        }
        throw failure;
    }

    private static <T> ITypeConverter<T> named(Function<String, T> parse) {
        return text -> {
            try {
                return parse.apply(text);
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(SafeText.of(String.valueOf(invalid.getMessage())));
            }
        };
    }

    @Override
    public void run() {
        if (spec != null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Missing required subcommand");
        }
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            var version = Main.class.getPackage().getImplementationVersion();
            return new String[] {"matriarch " + (version == null ? "(not packaged)" : version)};
        }
    }
}
