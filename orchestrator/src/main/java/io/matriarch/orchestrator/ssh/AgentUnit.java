package io.matriarch.orchestrator.ssh;

import io.matriarch.protocol.id.InstanceId;
import java.util.List;

/**
 * What root installs on a host so that systemd starts an instance's agent at boot. The unit runs {@code agent/service.sh}, which the
 * orchestrator writes; until then, and after the instance is removed, the unit does nothing.
 *
 * @param user the OS user that runs PostgreSQL and the agent
 * @param baseDirectory {@code node.base-directory}
 */
public record AgentUnit(String user, String baseDirectory, InstanceId instance) {

    /**
     * A file owned by root.
     *
     * @param mode in octal, as {@code install -m} takes it
     */
    public record RootFile(String path, String mode, String text) {}

    /** @throws IllegalArgumentException when user or directory has a character that systemd or sudo would interpret */
    public AgentUnit {
        if (!user.matches("[A-Za-z_][A-Za-z0-9_.-]*")) {
            throw new IllegalArgumentException(
                    "the user name '%s' may hold only letters, digits and _ . -".formatted(user));
        }
        if (!baseDirectory.matches("/[A-Za-z0-9_./-]*")) {
            throw new IllegalArgumentException(
                    "the directory '%s' must be absolute and hold only letters, digits and _ . -"
                            .formatted(baseDirectory));
        }
    }

    /** The unit to enable. It need not be started: the orchestrator does that. */
    public String name() {
        return "matriarch-agent@" + instance.value() + ".service";
    }

    /** The template units, which all instances of a host share, and the sudo rule that lets the orchestrator start this one. */
    public List<RootFile> files() {
        var rule = "%s ALL=(root) NOPASSWD: /usr/bin/systemctl start %s, /usr/bin/systemctl restart %2$s\n"
                .formatted(user, name());
        return List.of(
                template("matriarch-agent@.service"),
                new RootFile("/etc/sudoers.d/matriarch-agent-" + instance.value(), "440", rule),
                template("matriarch-shutdown@.service"));
    }

    private RootFile template(String name) {
        var text = RemoteScript.read(name).replace("@USER@", user).replace("@BASE@", baseDirectory);
        return new RootFile("/etc/systemd/system/" + name, "644", text);
    }

    /**
     * What {@code host maintain} runs as root, and its sudo rule. The last file keeps the orchestrator's SSH session until the unit has stopped,
     * so that a primary can hand over when its host shuts down.
     */
    public List<RootFile> maintenanceFiles() {
        var program = "/usr/local/sbin/matriarch-maintain";
        return List.of(
                new RootFile(program, "755", RemoteScript.read("matriarch-maintain.sh")),
                new RootFile(
                        "/etc/sudoers.d/matriarch-maintain",
                        "440",
                        "%s ALL=(root) NOPASSWD: %s check, %2$s command, %2$s upgrade, %2$s reboot\n"
                                .formatted(user, program)),
                new RootFile(
                        "/etc/systemd/system/session-.scope.d/matriarch-%s.conf".formatted(instance),
                        "644",
                        "[Unit]\nBefore=%s matriarch-shutdown@%s.service\n".formatted(name(), instance)));
    }
}
