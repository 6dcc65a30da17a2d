package io.matriarch.orchestrator.prepare;

import static io.matriarch.orchestrator.survey.Installation.ORCHESTRATOR;

import io.matriarch.orchestrator.config.ConfigWarnings;
import io.matriarch.orchestrator.etcdadmin.EtcdSurvey;
import io.matriarch.orchestrator.handover.ServerSoftware;
import io.matriarch.orchestrator.ssh.ShellSession.Connection;
import io.matriarch.orchestrator.ssh.SshKeys;
import io.matriarch.orchestrator.survey.Account;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostCommandOptions;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostKeyTrust;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.survey.Logins;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** {@code matriarch doctor}: checks the orchestrator, etcd and the hosts, and changes nothing. */
public final class Doctor {

    private final Installation installation;
    private final Logins logins;
    private final HostProbe probe;

    private record Visit(List<Finding> findings, Optional<SurveyedHost> host, List<ServerSoftware> servers) {}

    Doctor(Installation installation, HostCommandOptions options, InstantSource clock) {
        this.installation = installation;
        logins = new Logins(
                installation.ssh(), options, Account.invoking(options.environment()), new ConcurrentHashMap<>());
        probe = new HostProbe(installation.layout(), Optional.empty(), clock);
    }

    /** Checks the hosts of the clusters that the running server manages. */
    public static List<Finding> check(HostCommandOptions options, InstantSource clock) throws IOException {
        return run(options, List.of(), clock);
    }

    /** Checks the hosts of an inventory. */
    public static List<Finding> check(HostCommandOptions options, InventorySource inventory, InstantSource clock)
            throws IOException {
        return run(options, List.of(inventory), clock);
    }

    private static List<Finding> run(HostCommandOptions options, List<InventorySource> inventory, InstantSource clock)
            throws IOException {
        var findings = new ArrayList<Finding>();
        var loaded = Installation.load(options.config(), options.environment(), findings);
        if (loaded.isEmpty()) {
            return findings;
        }
        var installation = loaded.get();
        var server = ServerProbe.of(installation.config());
        ConfigWarnings.of(installation.config())
                .forEach(unsafe -> findings.add(
                        HostFindings.warning(ORCHESTRATOR, unsafe.check(), unsafe.message(), unsafe.remedy())));
        findings.addAll(JournalProbe.check(installation));
        findings.add(key(installation));
        findings.addAll(server.findings());
        var topology = inventory.isEmpty()
                ? Topology.of(server.clusters())
                : Topology.of(inventory.getFirst(), server.clusters());
        if (inventory.isEmpty() && topology.hosts().isEmpty()) {
            findings.add(HostFindings.warning(
                    ORCHESTRATOR,
                    "hosts",
                    "no hosts were checked, since no cluster is known",
                    "name an inventory: matriarch doctor INVENTORY"));
        }
        findings.addAll(new Doctor(installation, options, clock).etcdAndHosts(topology, server.clusters()));
        return findings;
    }

    private static Finding key(Installation installation) {
        var ssh = installation.ssh();
        return SshKeys.publicKey(ssh)
                .map(key -> HostFindings.ok(ORCHESTRATOR, "ssh-key", key))
                .orElse(
                        HostFindings.error(
                                ORCHESTRATOR,
                                "ssh-key",
                                "the SSH key %s is missing or cannot be decrypted".formatted(ssh.identityFile()),
                                "run matriarch prepare INVENTORY to create one, or set matriarch.ssh.identity-file and .identity-passphrase"));
    }

    List<Finding> etcdAndHosts(Topology declared, Map<ClusterName, ClusterState> managed) throws IOException {
        var software = new SoftwareChecks(installation.layout(), managed);
        var etcd = installation.config().etcd();
        var topology = etcd.endpoints().isEmpty() ? declared : declared.withoutEtcdHosts();
        List<Visit> visits;
        try (var trust = new HostKeyTrust(logins, false)) {
            var jumpHost = topology.hosts().isEmpty() ? Optional.<Finding>empty() : trust.checkJumpHost();
            visits = jumpHost.isPresent()
                    ? List.of(new Visit(List.of(jumpHost.get()), Optional.empty(), List.of()))
                    : Parallel.map(topology.hosts(), host -> visit(host, trust, software));
        }
        var surveyed = visits.stream().flatMap(visit -> visit.host().stream()).toList();
        var findings = new ArrayList<>(new EtcdSurvey(installation, topology)
                .findings(surveyed, probe.clock().instant()));
        for (var visit : visits) {
            findings.addAll(visit.findings());
            visit.host().ifPresent(host -> findings.addAll(HostReport.of(installation.layout(), host, surveyed)));
        }
        findings.addAll(software.findings(
                topology.hosts(),
                surveyed,
                visits.stream().flatMap(visit -> visit.servers().stream()).toList()));
        return findings;
    }

    /** Logs in as the server does. Where that fails, an administrator's login still gives the rest of the report. */
    private Visit visit(HostSpec host, HostKeyTrust trust, SoftwareChecks software) {
        var findings = new ArrayList<Finding>();
        var own = host.runsPostgres() ? Optional.of(logins.asOrchestrator(host)) : Optional.<Connection>empty();
        if (own.orElse(null) instanceof Connection.Opened(var session)) {
            try (session) {
                findings.add(HostFindings.ok(host.name(), "ssh", "host key known; the orchestrator can log in"));
                var found = probe.survey(host, session, findings);
                return new Visit(
                        findings,
                        found,
                        found.map(one -> software.ask(one, session)).orElse(List.of()));
            }
        }
        var untrusted = trust.check(host);
        var surveyed = Optional.<SurveyedHost>empty();
        if (untrusted.isPresent()) {
            findings.add(untrusted.get());
        } else {
            own.ifPresent(failed -> findings.add(loginFailure(host, failed)));
            var admin = trust.logins().asRoot(host, Logins.PROBE_TIMEOUT);
            logins.adminFailure(host, admin).map(HostFindings::atMostWarning).ifPresent(findings::add);
            if (admin instanceof Connection.Opened(var session)) {
                try (session) {
                    surveyed = probe.survey(host, session, findings);
                }
            }
        }
        // The orchestrator never logs in to a host that runs only etcd.
        return new Visit(
                host.runsPostgres()
                        ? findings
                        : findings.stream().map(HostFindings::atMostWarning).toList(),
                surveyed,
                List.of());
    }

    private Finding loginFailure(HostSpec host, Connection failed) {
        var why = switch (failed) {
            case Connection.Refused(var reason) -> reason;
            case Connection.Unreachable(var reason) -> reason;
            case Connection.Opened _ -> throw new IllegalArgumentException("the login has succeeded");
        };
        return HostFindings.error(
                host.name(),
                "ssh",
                "the orchestrator cannot log in: " + why,
                "run matriarch prepare INVENTORY, or add its public key to ~%s/.ssh/authorized_keys and the host key to %s"
                        .formatted(
                                logins.orchestrator().user(),
                                logins.orchestrator().knownHostsFile()));
    }
}
