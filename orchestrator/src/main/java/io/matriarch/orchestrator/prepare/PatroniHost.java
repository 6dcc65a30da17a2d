package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.ssh.AgentUnit;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostPlan;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.PrepareStep;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sudo rule that a host needs before its running Patroni can be adopted. */
record PatroniHost(NodeLayout layout, HostFacts facts) {

    /** Whether Patroni has the instance's REST port. */
    boolean runs(HostSpec.Instance instance) {
        return unit(instance).isPresent() && !facts.has("deployed", layout.home(instance));
    }

    /** "none" where systemd does not run it. */
    private Optional<String> unit(HostSpec.Instance instance) {
        return facts.answer("patroni", String.valueOf(instance.settings().restPort()));
    }

    /** An adoption stops Patroni for good, and a release starts it again. In sudo the last rule wins, and an installer's may ask for a password. */
    HostPlan plan(HostSpec.Instance instance) {
        return unit(instance)
                .filter(unit -> unit.matches("[\\w.@-]+\\.service"))
                .map(unit -> new AgentUnit.RootFile(
                        "/etc/sudoers.d/zz-matriarch-" + instance.id(),
                        "440",
                        Stream.of(
                                        "disable --now " + unit,
                                        "enable --now " + unit,
                                        "start " + unit,
                                        "start " + layout.unit(instance).name(),
                                        "restart " + layout.unit(instance).name())
                                .map(arguments -> "%s ALL=(root) NOPASSWD: /usr/bin/systemctl %s\n"
                                        .formatted(layout.user(), arguments))
                                .collect(Collectors.joining())))
                .filter(_ -> !facts.has(
                        "patroni-sudo", String.valueOf(instance.settings().restPort())))
                .map(file -> HostPlan.of(new PrepareStep.WriteFile(file, true)))
                .orElse(HostPlan.NOTHING);
    }
}
