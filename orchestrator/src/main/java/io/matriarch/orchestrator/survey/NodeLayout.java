package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.config.MatriarchConfig;
import io.matriarch.orchestrator.ssh.AgentUnit;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the orchestrator expects on every database host.
 *
 * @param user runs PostgreSQL and the agent
 * @param architecture of the Java runtime that the orchestrator ships, as {@code uname -m} names it
 */
public record NodeLayout(
        String user,
        String baseDirectory,
        Optional<String> binDirectory,
        Optional<String> javaHome,
        String architecture) {

    /** @param javaArchitecture the system property {@code os.arch} */
    static NodeLayout of(MatriarchConfig config, String javaArchitecture) {
        return new NodeLayout(
                config.ssh().user(),
                config.node().baseDirectory(),
                config.postgres().binDirectory(),
                config.node().javaHome(),
                javaArchitecture.equals("amd64") ? "x86_64" : javaArchitecture);
    }

    public String home(Instance instance) {
        return baseDirectory + "/" + instance.id().value();
    }

    public AgentUnit unit(Instance instance) {
        return new AgentUnit(user, baseDirectory, instance.id());
    }

    /** Every directory that the instance writes to. */
    public List<String> directories(Instance instance) {
        var settings = instance.settings();
        return Stream.of(
                        Optional.of(home(instance)),
                        settings.value(NamedSetting.DATA),
                        settings.value(NamedSetting.WAL),
                        repository(settings, 1),
                        repository(settings, 2))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> repository(ClusterSettings settings, int number) {
        return settings.sidecars()
                .backups()
                .filter(backups -> !backups.isRemote(number))
                .map(backups -> BackrestOptions.repository(backups, number).get("path"));
    }
}
