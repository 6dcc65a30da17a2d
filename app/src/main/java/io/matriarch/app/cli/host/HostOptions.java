package io.matriarch.app.cli.host;

import io.matriarch.app.cli.inventory.CallerSecrets;
import io.matriarch.app.cli.inventory.NamedFiles;
import io.matriarch.app.cli.inventory.VaultOptions;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.survey.HostCommandOptions;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.variable.HostLookup;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that {@code doctor} and {@code prepare} share. */
public final class HostOptions {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The server's configuration (default: /etc/matriarch/matriarch.conf if it exists).")
    private @Nullable Path config;

    @Option(
            names = "--ssh-user",
            paramLabel = "USER",
            description = "Login with passwordless sudo on the hosts (default: ansible_user, or your user name).")
    private @Nullable String user;

    @Option(
            names = "--ssh-key",
            paramLabel = "FILE",
            description = "Private key of that login (default: your keys in ~/.ssh and your ssh-agent).")
    private @Nullable Path key;

    @Mixin
    private final VaultOptions vault = new VaultOptions();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private CommandSpec command;

    public HostCommandOptions options() {
        if (key != null && !(Files.isRegularFile(key) && Files.isReadable(key))) {
            throw CliFailure.usage("--ssh-key: cannot read " + key);
        }
        return new HostCommandOptions(
                Optional.ofNullable(config), Optional.ofNullable(user), Optional.ofNullable(key), System.getenv());
    }

    public Shell shell() {
        var line = command.commandLine();
        return new Shell(line.getOut(), line.getErr(), System.getenv(), Ticker.system(), Pause.real());
    }

    /** @throws CliFailure with every error of an invalid inventory */
    public InventorySource inventory(Path file) {
        return inventory(file, UnaryOperator.identity());
    }

    /** The same after {@code edit} has changed its text in memory. */
    InventorySource inventory(Path file, UnaryOperator<String> edit) {
        var secrets = new CallerSecrets(file, vault, System.getenv());
        var text = edit.apply(secrets.inventoryText());
        var lookup = new HostLookup(new HostAliases(InetAddress::getAllByName)::addresses, List.of()).creating();
        return switch (InventoryParser.parse(file.toString(), text, NamedFiles.of(file, text), secrets, lookup)) {
            case InventoryReading.Accepted(var inventory) -> new InventorySource(inventory, text);
            case InventoryReading.Refused(var errors) -> throw CallerSecrets.invalid(errors);
        };
    }
}
