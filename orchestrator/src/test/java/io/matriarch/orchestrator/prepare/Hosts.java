package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostPlan;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.Sidecar;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.orchestrator.survey.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Hosts 10.0.0.1 to 10.0.0.3, each with an instance of {@code pg} and a member of etcd, and facts about them. */
public final class Hosts {

    static final NodeLayout LAYOUT =
            new NodeLayout("postgres", "/var/lib/matriarch", Optional.empty(), Optional.empty(), "x86_64");
    static final String KEY = "ssh-ed25519 AAAA";
    static final String HOME = "/var/lib/matriarch/pg-1";

    private static final List<String> BARE =
            List.of("host|architecture|x86_64", "host|systemd|yes", "program|apt-get|yes", "program|sudo|yes");

    private Hosts() {}

    public static InventorySource inventory(String text) {
        return switch (InventoryParser.parse("inventory.yml", text, Map.of())) {
            case InventoryReading.Accepted(var inventory) -> new InventorySource(inventory, text);
            case InventoryReading.Refused refused -> throw new AssertionError(refused.toString());
        };
    }

    /** @param variables of the cluster, each as {@code key: value} */
    public static List<HostSpec> declared(String... variables) {
        var text = """
                all:
                  children:
                    etcd: { hosts: { 10.0.0.1: {}, 10.0.0.2: {}, 10.0.0.3: {} } }
                    pg:
                      hosts:
                        10.0.0.1: { pg_seq: 1, pg_role: primary }
                        10.0.0.2: { pg_seq: 2, pg_role: replica }
                        10.0.0.3: { pg_seq: 3, pg_role: replica }
                      vars: { pg_cluster: pg, %s }
                """.formatted(String.join(", ", variables));
        return Topology.of(inventory(text), Map.of()).hosts();
    }

    /** @param facts each as {@code kind|subject|answer}; they override those of a bare Debian host */
    public static SurveyedHost bare(HostSpec host, String... facts) {
        return with(host, Stream.concat(Stream.of(facts), BARE.stream()).toList());
    }

    /** With everything that its instance needs. */
    static SurveyedHost ready(HostSpec host, String... facts) {
        var instance = host.instances().getFirst();
        var unit = LAYOUT.unit(instance);
        var all = new ArrayList<>(List.of(facts));
        all.addAll(List.of(
                "account|uid|105",
                "postgresql|15|/usr/lib/postgresql/15/bin",
                "key|" + KEY + "|yes",
                "exists|/var/lib/matriarch|yes",
                "writable|" + LAYOUT.home(instance) + "|yes",
                "unit-enabled|" + unit.name() + "|enabled"));
        Stream.of(Sidecar.values()).forEach(sidecar -> all.add("program|" + sidecar.program + "|yes"));
        Stream.concat(unit.files().stream(), unit.maintenanceFiles().stream())
                .forEach(file -> all.add("checksum|" + file.path() + "|" + HostPlanner.sha256(file.text())));
        return bare(host, all.toArray(String[]::new));
    }

    static SurveyedHost with(HostSpec host, List<String> facts) {
        return new SurveyedHost(host, HostFacts.parse(String.join("\n", facts).replace('|', '\t'), Duration.ZERO));
    }

    public static List<String> steps(HostPlan plan) {
        return plan.steps().stream().map(PrepareStep::description).toList();
    }

    /** The warnings and errors, each as {@code SEVERITY check: message}. */
    public static List<String> problems(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.severity() != Finding.Severity.OK)
                .map(finding -> "%s %s: %s".formatted(finding.severity(), finding.check(), finding.message()))
                .toList();
    }
}
