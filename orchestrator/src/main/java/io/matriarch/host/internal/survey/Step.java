package io.matriarch.host.internal.survey;

import io.matriarch.host.Finding;
import io.matriarch.host.Finding.Severity;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.ssh.AgentUnit.RootFile;
import io.matriarch.ssh.ShellSession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One change that {@code prepare} makes on a host. */
public sealed interface Step {

    /** @param masks the packages' own services, which must not start */
    record InstallPackages(List<String> packages, List<String> masks) implements Step {
        public InstallPackages {
            packages = List.copyOf(packages);
            masks = List.copyOf(masks);
        }
    }

    record CreateAccount(String user) implements Step {}

    record AuthorizeKey(String user, String publicKey) implements Step {}

    record CreateDirectory(String user, String path) implements Step {}

    /** @param essential whether the cluster does not work as declared without it */
    record WriteFile(RootFile file, boolean essential) implements Step {}

    /** @param text is sent on standard input, to stay out of the host's process list */
    record WriteSecret(String path, String group, String mode, Secret text) implements Step {}

    record EnableUnit(String unit) implements Step {}

    /** Runs after the other steps of all hosts. */
    record StartUnit(String unit) implements Step {}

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
                ? session.feed(Resources.WRITE_SECRET, arguments(), secret.text())
                : session.run(Resources.CHANGE, arguments());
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
                Findings.error(
                        host,
                        "packages",
                        "not installed: " + String.join(", ", distribution.packages(packages)),
                        distribution.remedy(packages));
            case CreateAccount(var user) ->
                Findings.error(
                        host,
                        "account",
                        "the account %s does not exist".formatted(user),
                        remedy + "useradd --system --create-home " + user);
            case AuthorizeKey(var user, var key) ->
                Findings.error(
                        host,
                        "ssh",
                        "%s does not accept the orchestrator's SSH key".formatted(user),
                        remedy + "add \"%s\" to ~%s/.ssh/authorized_keys".formatted(key, user));
            case CreateDirectory(var user, var path) ->
                Findings.error(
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
                Findings.error(
                        host,
                        "certificates",
                        secret.path() + " is missing or out of date",
                        "run matriarch prepare INVENTORY");
            case EnableUnit(var unit) ->
                Findings.warning(
                        host,
                        "unit",
                        unit + " is not enabled, so it does not start at boot",
                        remedy + "systemctl enable " + unit);
            case StartUnit(var unit) ->
                Findings.error(host, "unit", unit + " is not running", remedy + "systemctl enable --now " + unit);
        };
    }
}
