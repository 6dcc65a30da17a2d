package io.matriarch.orchestrator.prepare;

import com.google.common.hash.Hashing;
import io.matriarch.orchestrator.ssh.AgentUnit.RootFile;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostPlan;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.Sidecar;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.protocol.backup.TestedVersions;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.NamedSetting;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans what a host lacks to run its PostgreSQL instances.
 *
 * @param all every surveyed host: the members of a cluster need the same PostgreSQL version
 */
record HostPlanner(NodeLayout layout, List<SurveyedHost> all) {

    /** For a host that already accepts the orchestrator's login, or where the key is not known. */
    HostPlan plan(SurveyedHost host) {
        return plan(host, HostPlan.NOTHING);
    }

    /** @param publicKey the orchestrator's */
    HostPlan plan(SurveyedHost host, String publicKey) {
        return plan(
                host,
                host.facts().has("key", publicKey)
                        ? HostPlan.NOTHING
                        : HostPlan.of(new PrepareStep.AuthorizeKey(layout.user(), publicKey)));
    }

    /** The files for host maintenance. A cluster runs without them, so {@code doctor} does not ask for them. */
    HostPlan maintenance(SurveyedHost host) {
        return host.spec().instances().stream()
                .filter(_ -> host.facts().hasSystemd())
                .flatMap(instance -> Stream.concat(
                        layout.unit(instance).maintenanceFiles().stream(),
                        new HostTools(layout, instance).files(host.facts()).stream()))
                .map(file -> write(host, file))
                .reduce(HostPlan.NOTHING, HostPlan::and);
    }

    /** A step that writes the file; none if the host has it already. */
    static HostPlan write(SurveyedHost host, RootFile file) {
        return host.facts().answer("checksum", file.path()).equals(Optional.of(sha256(file.text())))
                ? HostPlan.NOTHING
                : HostPlan.of(new PrepareStep.WriteFile(file, false));
    }

    private HostPlan plan(SurveyedHost host, HostPlan key) {
        if (!host.spec().runsPostgres()) {
            return HostPlan.NOTHING;
        }
        var account = host.facts().hasAccount()
                ? HostPlan.NOTHING
                : HostPlan.of(new PrepareStep.CreateAccount(layout.user()));
        return host.spec().instances().stream()
                .flatMap(instance -> Stream.of(
                        postgres(host, instance),
                        sidecars(host.facts(), instance),
                        virtualIp(host, instance),
                        unit(host, instance),
                        new PatroniHost(layout, host.facts()).plan(instance)))
                .reduce(account.and(key).and(directories(host)), HostPlan::and);
    }

    /** The version of the cluster's data; else the declared one; else the newest tested one on any of its hosts. */
    Optional<Integer> version(Instance instance) {
        var cluster = instance.id().cluster();
        return hostsOf(cluster)
                .flatMap(host -> host.spec().instances().stream()
                        .filter(member -> member.id().cluster().equals(cluster))
                        .flatMap(member -> host.facts().answer("data-version", layout.home(member)).stream()))
                .filter(text -> text.matches("\\d{2}"))
                .map(Integer::valueOf)
                .findFirst()
                .or(() -> instance.settings().majorVersion())
                .or(() -> hostsOf(cluster)
                        .flatMap(host -> host.facts().postgresVersions().stream())
                        .filter(TestedVersions::isTested)
                        .max(Comparator.naturalOrder()));
    }

    private Stream<SurveyedHost> hostsOf(ClusterName cluster) {
        return all.stream()
                .filter(host -> host.spec().instances().stream()
                        .anyMatch(instance -> instance.id().cluster().equals(cluster)));
    }

    private HostPlan postgres(SurveyedHost host, Instance instance) {
        var version = version(instance);
        if (version.filter(host.facts().postgresVersions()::contains).isPresent()
                || new PatroniHost(layout, host.facts()).runs(instance)) {
            return HostPlan.NOTHING;
        }
        if (layout.binDirectory().isEmpty()) {
            return install(version.map(major -> "postgresql-" + major).orElse("postgresql"));
        }
        var directory = layout.binDirectory().get();
        var debian = directory.replaceFirst("^/usr/lib/postgresql/(\\d{2})/bin$", "$1");
        if (!debian.equals(directory)
                && version.map(String::valueOf).orElse(debian).equals(debian)) {
            return install("postgresql-" + debian);
        }
        return HostPlan.of(HostFindings.error(
                host.name(),
                "packages",
                "%s has no programs of PostgreSQL%s"
                        .formatted(directory, version.map(major -> " " + major).orElse("")),
                "install them there, or correct matriarch.postgres.bin-directory"));
    }

    private static HostPlan sidecars(HostFacts facts, Instance instance) {
        return Stream.of(Sidecar.values())
                .filter(sidecar -> sidecar.isUsedBy(instance.settings().sidecars()))
                .filter(sidecar -> !facts.has("program", sidecar.program))
                .map(sidecar -> HostPlan.of(new PrepareStep.InstallPackages(
                        List.of(sidecar.debianPackage),
                        sidecar.distributionUnit().stream().toList())))
                .reduce(HostPlan.NOTHING, HostPlan::and);
    }

    /** Parents come first: only an empty directory is given to the user. */
    private HostPlan directories(SurveyedHost host) {
        var plan = host.spec().instances().stream()
                .flatMap(instance -> layout.directories(instance).stream().map(path -> directory(host, instance, path)))
                .reduce(HostPlan.NOTHING, HostPlan::and);
        return new HostPlan(
                plan.steps().stream()
                        .sorted(Comparator.comparing(step -> step.arguments().getLast()))
                        .toList(),
                plan.findings());
    }

    private HostPlan directory(SurveyedHost host, Instance instance, String path) {
        var facts = host.facts();
        var occupied = facts.has("exists", path) && !facts.has("empty", path);
        if (occupied && instance.settings().value(NamedSetting.DATA).equals(Optional.of(path))) {
            // An instance that has data keeps its directory, wherever that is.
            return facts.has("data-version", layout.home(instance)) || facts.has("deployed", layout.home(instance))
                    ? HostPlan.NOTHING
                    : HostPlan.of(HostFindings.warning(
                            host.name(),
                            "directories",
                            "pg_data %s is not empty and is left alone; %s would use %s/data"
                                    .formatted(path, instance.id().value(), layout.home(instance)),
                            "set pg_data to an empty or new directory"));
        }
        if (facts.has("writable", path)) {
            return HostPlan.NOTHING;
        }
        if (occupied) {
            return HostPlan.of(HostFindings.error(
                    host.name(),
                    "directories",
                    "%s is not empty and %s cannot write to it".formatted(path, layout.user()),
                    "choose another directory, or change its owner if its contents belong to this instance"));
        }
        // A new base directory goes to the user, so that instances added later need no root.
        var newBase = path.equals(layout.home(instance)) && !facts.has("exists", layout.baseDirectory());
        return HostPlan.of(new PrepareStep.CreateDirectory(layout.user(), newBase ? layout.baseDirectory() : path));
    }

    private HostPlan virtualIp(SurveyedHost host, Instance instance) {
        var facts = host.facts();
        var sudoRs = facts.answer("host", "sudo-rs");
        return instance.settings()
                .sidecars()
                .virtualAddress()
                .map(vip -> new VirtualIpRule(layout.user(), instance.id(), vip))
                .filter(rule -> !facts.has("sudo", rule.example()))
                .map(rule -> sudoRs.filter(VirtualIpRule::lacksWildcards)
                        .map(version -> HostPlan.of(HostFindings.error(
                                host.name(),
                                "sudo",
                                "sudo-rs %s has no wildcards, which the rule for the virtual IP needs"
                                        .formatted(version),
                                "install sudo-rs 0.2.13 or later, or the original sudo")))
                        .orElseGet(() -> sudo(facts)
                                .and(HostPlan.of(new PrepareStep.WriteFile(rule.file(sudoRs.isPresent()), true)))))
                .orElse(HostPlan.NOTHING);
    }

    private HostPlan unit(SurveyedHost host, Instance instance) {
        var facts = host.facts();
        if (!facts.hasSystemd()) {
            return HostPlan.of(HostFindings.warning(
                    host.name(),
                    "unit",
                    "the host does not run systemd, so no agent starts at boot",
                    "keep the orchestrator running: it starts the agent when the host is back"));
        }
        var unit = layout.unit(instance);
        var files = unit.files().stream()
                .filter(file -> isOutdated(facts, file, startCommand(unit.name())))
                .map(file -> HostPlan.of(new PrepareStep.WriteFile(file, false)))
                .reduce(sudo(facts), HostPlan::and);
        // Enabling also starts the unit for the host's shutdown, which may be new.
        var isCurrent = unit.files().stream()
                .filter(file -> file.path().endsWith(".service"))
                .noneMatch(file -> isOutdated(facts, file, startCommand(unit.name())));
        return isCurrent && facts.isEnabled(unit.name())
                ? files
                : files.and(HostPlan.of(new PrepareStep.EnableUnit(unit.name())));
    }

    static String startCommand(String unit) {
        return "/usr/bin/systemctl start " + unit;
    }

    /** Only root can read a sudo rule; for others, sudo's answer counts. */
    private static boolean isOutdated(HostFacts facts, RootFile file, String allowedCommand) {
        var checksum = facts.answer("checksum", file.path()).orElse("");
        return checksum.equals("unreadable")
                ? !facts.has("sudo", allowedCommand)
                : !checksum.equals(sha256(file.text()));
    }

    private static HostPlan sudo(HostFacts facts) {
        return facts.has("program", "sudo") ? HostPlan.NOTHING : install("sudo");
    }

    private static HostPlan install(String debianPackage) {
        return HostPlan.of(new PrepareStep.InstallPackages(List.of(debianPackage), List.of()));
    }

    static String sha256(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }
}
