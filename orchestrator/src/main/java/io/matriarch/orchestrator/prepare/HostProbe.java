package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.etcdadmin.EtcdCertificates;
import io.matriarch.orchestrator.etcdadmin.EtcdPlanner;
import io.matriarch.orchestrator.ssh.ShellSession;
import io.matriarch.orchestrator.ssh.ShellSession.Outcome;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostScripts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.Sidecar;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects the facts of a host with {@code probe.sh}.
 *
 * @param publicKey the orchestrator's, to look for among the authorized keys
 */
record HostProbe(NodeLayout layout, Optional<String> publicKey, InstantSource clock) {

    /** Adds an error to {@code findings} if the script fails. */
    Optional<SurveyedHost> survey(HostSpec host, ShellSession session, List<Finding> findings) {
        var offset = clockOffset(session);
        return switch (session.run(HostScripts.PROBE, arguments(host))) {
            case Outcome.Succeeded(var output) -> Optional.of(new SurveyedHost(host, HostFacts.parse(output, offset)));
            case Outcome.Failed(var why) -> {
                findings.add(HostFindings.error(
                        host.name(),
                        "ssh",
                        "the host could not be examined: " + why,
                        "check that the login has a POSIX shell and that no file system hangs"));
                yield Optional.empty();
            }
        };
    }

    private Duration clockOffset(ShellSession session) {
        var before = clock.instant();
        var answer = session.run("date +%s%3N", List.of());
        var after = clock.instant();
        if (answer instanceof Outcome.Succeeded(var output)) {
            return output.lines()
                    .filter(line -> line.matches("\\d{13}"))
                    .findFirst()
                    .map(millis -> offset(before, Instant.ofEpochMilli(Long.parseLong(millis)), after))
                    .orElse(Duration.ZERO);
        }
        return Duration.ZERO;
    }

    /** The host read its clock at some time between {@code before} and {@code after}. */
    static Duration offset(Instant before, Instant remote, Instant after) {
        if (remote.isBefore(before)) {
            return Duration.between(before, remote);
        }
        return remote.isAfter(after) ? Duration.between(after, remote) : Duration.ZERO;
    }

    private List<String> arguments(HostSpec host) {
        var questions = new ArrayList<>(List.of("program:apt-get", "program:sudo"));
        if (host.runsPostgres()) {
            questions.add("java:" + layout.javaHome().orElse(""));
            questions.add("postgresql:" + layout.binDirectory().orElse(""));
            questions.add("directory:" + layout.baseDirectory());
            questions.add("versions:");
            publicKey.ifPresent(key -> questions.add("key:" + key));
            Stream.of(Sidecar.values()).forEach(sidecar -> questions.add("program:" + sidecar.program));
            host.instances().forEach(instance -> ask(instance, questions));
        }
        // Also where no inventory says that the host is a member.
        questions.add("etcd:");
        questions.add("checksum:" + HostTools.NEEDRESTART.path());
        if (host.etcd().isPresent()) {
            questions.add("unit:" + EtcdPlanner.UNIT);
            Stream.of(
                            EtcdPlanner.UNIT_FILE,
                            EtcdPlanner.CONFIG_FILE,
                            EtcdCertificates.MEMBER_FILE,
                            EtcdCertificates.TRUST_FILE)
                    .forEach(file -> questions.add("checksum:" + file));
            questions.add("directory:" + EtcdPlanner.DATA_DIRECTORY);
        }
        return Stream.concat(Stream.of(layout.user()), questions.stream().distinct())
                .toList();
    }

    private void ask(Instance instance, List<String> questions) {
        var unit = layout.unit(instance);
        questions.add("instance:" + layout.home(instance));
        layout.directories(instance).forEach(path -> questions.add("directory:" + path));
        questions.add("unit:" + unit.name());
        questions.add("patroni:" + instance.settings().restPort());
        questions.addAll(new HostTools(layout, instance).questions());
        Stream.concat(unit.files().stream(), unit.maintenanceFiles().stream())
                .forEach(file -> questions.add("checksum:" + file.path()));
        questions.add("sudo:" + HostPlanner.startCommand(unit.name()));
        instance.settings()
                .sidecars()
                .virtualAddress()
                .map(vip -> new VirtualIpRule(layout.user(), instance.id(), vip))
                .ifPresent(rule -> {
                    questions.add("sudo:" + rule.example());
                    questions.add("checksum:" + rule.path());
                });
        for (var extension : instance.settings().extensions()) {
            questions.add("extension:" + extension);
            questions.add("sudo:" + HostChecks.APT_UPDATE);
        }
    }
}
