package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.ssh.AgentUnit.RootFile;
import io.matriarch.orchestrator.ssh.ShellSession;
import io.matriarch.orchestrator.survey.Finding.Severity;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One change that {@code prepare} makes on a host. */
public sealed interface PrepareStep {

    /** @param masks the packages' own services, which must not start */
    record InstallPackages(List<String> packages, List<String> masks) implements PrepareStep {
        public InstallPackages {
            packages = List.copyOf(packages);
            masks = List.copyOf(masks);
        }
    }

    record CreateAccount(String user) implements PrepareStep {}

    record AuthorizeKey(String user, String publicKey) implements PrepareStep {}

    record CreateDirectory(String user, String path) implements PrepareStep {}

    /** @param essential whether the cluster does not work as declared without it */
    record WriteFile(RootFile file, boolean essential) implements PrepareStep {}

    /** @param text is sent on standard input, to stay out of the host's process list */
    record WriteSecret(String path, String group, String mode, Secret text) implements PrepareStep {}

    record EnableUnit(String unit) implements PrepareStep {}

    /** Runs after the other steps of all hosts. */
    record StartUnit(String unit) implements PrepareStep {}

    /** For the plan and the progress. */
    default String description() {
        return switch (this) {
            case InstallPackages(var packages, var masks) ->
                "install " + String.join(", ", packages)
                        + (masks.isEmpty() ? "" : "; mask " + String.join(", ", masks));
            case CreateAccount(var user) -> "create the account " + user;
            case AuthorizeKey(var user, var _) -> "authorize the orchestrator's SSH key for " + user;
            case CreateDirectory(var user, var path) -> "create %s, owned by %s".formatted(path, user);
            case WriteFile(var file, var _) -> "write " + file.path();
            case WriteSecret secret -> "write " + secret.path();
            case EnableUnit(var unit) -> "enable " + unit;
            case StartUnit(var unit) -> "enable and start " + unit;
        };
    }

    /** Runs the step on a host, as root. */
    default ShellSession.Outcome run(ShellSession session) {
        return this instanceof WriteSecret secret
                ? session.feed(HostScripts.WRITE_SECRET, arguments(), secret.text())
                : session.run(HostScripts.CHANGE, arguments());
    }

    /** For the step's script. */
    default List<String> arguments() {
        return switch (this) {
            case InstallPackages(var packages, var masks) ->
                Stream.concat(Stream.of("install_packages", String.join(" ", masks)), packages.stream())
                        .toList();
            case CreateAccount(var user) -> List.of("create_account", user);
            case AuthorizeKey(var user, var key) -> List.of("authorize_key", user, key);
            case CreateDirectory(var user, var path) -> List.of("create_directory", user, path);
            case WriteFile(var file, var _) -> List.of("write_file", file.path(), file.mode(), file.text());
            case WriteSecret(var path, var group, var mode, var text) ->
                List.of(path, group, mode, String.valueOf(text.value().getBytes(StandardCharsets.UTF_8).length));
            case EnableUnit(var unit) -> List.of("enable_unit", unit);
            case StartUnit(var unit) -> List.of("start_unit", unit);
        };
    }

    /** What {@code doctor} reports while this step is not done. */
    default Finding pending(String host, Distribution distribution) {
        var remedy = "run matriarch prepare INVENTORY, or as root: ";
        return switch (this) {
            case InstallPackages(var packages, var _) ->
                HostFindings.error(
                        host,
                        "packages",
                        "not installed: " + String.join(", ", distribution.packages(packages)),
                        distribution.remedy(packages));
            case CreateAccount(var user) ->
                HostFindings.error(
                        host,
                        "account",
                        "the account %s does not exist".formatted(user),
                        remedy + "useradd --system --create-home " + user);
            case AuthorizeKey(var user, var key) ->
                HostFindings.error(
                        host,
                        "ssh",
                        "%s does not accept the orchestrator's SSH key".formatted(user),
                        remedy + "add \"%s\" to ~%s/.ssh/authorized_keys".formatted(key, user));
            case CreateDirectory(var user, var path) ->
                HostFindings.error(
                        host,
                        "directories",
                        "%s cannot write to %s".formatted(user, path),
                        remedy + "install -d -o %s %s".formatted(user, path));
            case WriteFile(var file, var essential) ->
                new Finding(
                        essential ? Severity.ERROR : Severity.WARNING,
                        host,
                        file.path().startsWith("/etc/sudoers.d/") ? "sudo" : "unit",
                        file.path() + " is missing or out of date",
                        Optional.of("run matriarch prepare INVENTORY"));
            case WriteSecret secret ->
                HostFindings.error(
                        host,
                        "certificates",
                        secret.path() + " is missing or out of date",
                        "run matriarch prepare INVENTORY");
            case EnableUnit(var unit) ->
                HostFindings.warning(
                        host,
                        "unit",
                        unit + " is not enabled, so it does not start at boot",
                        remedy + "systemctl enable " + unit);
            case StartUnit(var unit) ->
                HostFindings.error(host, "unit", unit + " is not running", remedy + "systemctl enable --now " + unit);
        };
    }
}
