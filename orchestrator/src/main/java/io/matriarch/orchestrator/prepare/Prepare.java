package io.matriarch.orchestrator.prepare;

import static io.matriarch.orchestrator.survey.Installation.ORCHESTRATOR;

import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.orchestrator.etcdadmin.EtcdAdministration;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificateSurvey;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates;
import io.matriarch.orchestrator.etcdadmin.EtcdCredentials;
import io.matriarch.orchestrator.etcdadmin.EtcdLogins;
import io.matriarch.orchestrator.etcdadmin.EtcdMembership;
import io.matriarch.orchestrator.etcdadmin.EtcdPlanner;
import io.matriarch.orchestrator.etcdadmin.EtcdStatus;
import io.matriarch.orchestrator.etcdadmin.EtcdSurvey;
import io.matriarch.orchestrator.etcdadmin.EtcdTls;
import io.matriarch.orchestrator.ssh.ShellSession;
import io.matriarch.orchestrator.ssh.ShellSession.Connection;
import io.matriarch.orchestrator.ssh.ShellSession.Outcome;
import io.matriarch.orchestrator.ssh.SshKeys;
import io.matriarch.orchestrator.survey.Account;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostCommandOptions;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostKeyTrust;
import io.matriarch.orchestrator.survey.HostScripts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.survey.Logins;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.wal.Destruction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code matriarch prepare}: checks all hosts, changes them only if none has an error, and checks them again. */
public final class Prepare {

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration ETCD_START_TIMEOUT = Duration.ofSeconds(60);

    private final Request request;
    private final boolean removesEtcdMembers;
    private final boolean isForAdoption;
    private final Installation installation;
    private final Topology declared;
    private final Topology topology;
    private final HostKeyTrust trust;
    private final List<Finding> findings = Collections.synchronizedList(new ArrayList<>());

    /** @param progress takes whole lines, from several threads */
    public record Request(
            HostCommandOptions options,
            InventorySource inventory,
            boolean dryRun,
            boolean acceptNewHostKeys,
            Consumer<String> progress,
            InstantSource clock,
            Pause sleeper) {}

    /**
     * @param steps how many were planned
     * @param destroys in a dry run, what the steps would overwrite or remove
     */
    public record Result(Stage stage, int steps, List<Finding> findings, List<Destruction> destroys) {

        /** Of a run that is no dry run. */
        public Result(Stage stage, int steps, List<Finding> findings) {
            this(stage, steps, findings, List.of());
        }
    }

    /** How far the run has come. */
    public enum Stage {
        /** A check has failed, and nothing was changed. */
        REFUSED,
        /** The end of a dry run. */
        PLANNED,
        /** A step has failed. */
        INCOMPLETE,
        /** All steps are done; the findings are those of the final check. */
        APPLIED
    }

    /** Text for one of the orchestrator's own files, which it either replaces or is appended to. */
    private record LocalStep(String description, Path file, Secret text, boolean replaces) {}

    private Prepare(
            Request request,
            boolean removesEtcdMembers,
            boolean isForAdoption,
            Installation installation,
            HostKeyTrust trust) {
        this.isForAdoption = isForAdoption;
        this.removesEtcdMembers = removesEtcdMembers;
        this.request = request;
        this.installation = installation;
        this.trust = trust;
        declared = Topology.of(request.inventory(), Map.of());
        topology = installation.config().etcd().endpoints().isEmpty() ? declared : declared.withoutEtcdHosts();
    }

    /** @param removesEtcdMembers whether to remove the members that are not in the group {@code etcd} */
    public static Result run(Request request, boolean removesEtcdMembers) throws IOException, InterruptedException {
        return run(request, removesEtcdMembers, false);
    }

    /** @param isForAdoption whether servers are expected on the declared ports */
    public static Result run(Request request, boolean removesEtcdMembers, boolean isForAdoption)
            throws IOException, InterruptedException {
        var options = request.options();
        var findings = new ArrayList<Finding>();
        var installation = Installation.load(options.config(), options.environment(), findings);
        if (installation.isEmpty()) {
            return new Result(Stage.REFUSED, 0, findings);
        }
        var logins = new Logins(
                installation.get().ssh(), options, Account.invoking(options.environment()), new ConcurrentHashMap<>());
        try (var trust = new HostKeyTrust(logins, request.acceptNewHostKeys())) {
            return new Prepare(request, removesEtcdMembers, isForAdoption, installation.get(), trust).run();
        }
    }

    private Result run() throws IOException, InterruptedException {
        var ssh = installation.ssh();
        var present = SshKeys.publicKey(ssh);
        if (present.isEmpty() && Files.exists(ssh.identityFile())) {
            findings.add(HostFindings.error(
                    ORCHESTRATOR,
                    "ssh-key",
                    "the SSH key %s cannot be read or decrypted".formatted(ssh.identityFile()),
                    "check matriarch.ssh.identity-file and .identity-passphrase"));
            return result(Stage.REFUSED, 0);
        }
        var newKey = present.isPresent() ? Optional.<SshKeys.NewKey>empty() : Optional.of(SshKeys.generate());
        request.progress().accept("checking the hosts");
        var jumpHost = trust.checkJumpHost();
        if (jumpHost.isPresent()) {
            findings.add(jumpHost.get());
            return result(Stage.REFUSED, 0);
        }
        return run(
                present.orElseGet(() -> newKey.orElseThrow().publicKey()),
                newKey.stream().toList());
    }

    private Result run(String publicKey, List<SshKeys.NewKey> newKeys) throws IOException, InterruptedException {
        var etcd = administration();
        var answering = etcd.stream()
                .flatMap(found -> found.urls().stream())
                .map(EtcdSurvey::host)
                .collect(Collectors.toSet());
        var hosts = survey(publicKey, answering);
        var members = etcd.map(found -> planMembers(found, hosts)).orElse(EtcdMembership.Changes.NONE);
        findings.addAll(members.findings());
        var plans = plan(publicKey, hosts, answering, members);
        var expected = hosts.stream()
                .filter(_ -> isForAdoption)
                .flatMap(host -> new HostChecks(installation.layout(), host).runningServers().stream())
                .toList();
        findings.removeAll(expected);
        var certificates = planCertificates(plans, answering, members);
        var local = localSteps(newKeys, certificates.clients());
        var starts = plans.stream().map(host -> host.steps(true)).toList();
        var phases = List.of(plans.stream().map(host -> host.steps(false)).toList(), certificates.hosts(), starts);
        var remote = phases.stream().flatMap(List::stream).toList();
        var count = local.size()
                + certificates.userSteps().size()
                + members.steps().size()
                + remote.stream().mapToInt(host -> host.steps().size()).sum();
        if (Finding.anyError(findings)) {
            return result(Stage.REFUSED, count);
        }
        if (request.dryRun()) {
            local.forEach(step -> say(ORCHESTRATOR, step.description()));
            remote.stream()
                    .sorted(Comparator.comparing(host -> host.host().address()))
                    .forEach(
                            host -> host.steps().forEach(step -> say(host.host().name(), step.description())));
            members.steps().forEach(step -> say("etcd", step.description()));
            certificates.userSteps().forEach(step -> say("etcd", step));
            var replaced = local.stream()
                    .filter(step -> step.replaces() && Files.exists(step.file()))
                    .map(LocalStep::file)
                    .toList();
            return new Result(
                    Stage.PLANNED,
                    count,
                    result(Stage.PLANNED, count).findings(),
                    PrepareDestructions.of(replaced, hosts, remote, members));
        }
        findings.clear();
        findings.addAll(members.findings());
        // {@code apply} takes a login's file as proof that its etcd user exists, so those files are written last.
        var files = new LoginFiles(installation.etcdClientFiles());
        Predicate<LocalStep> isLogin = step -> files.isOfALogin(step.file());
        if (!apply(local.stream().filter(isLogin.negate()).toList())
                || !phases.stream().allMatch(this::applyOnHosts)) {
            return result(Stage.INCOMPLETE, count);
        }
        // This run may have issued the certificate of etcd's user root, which a change of members needs.
        var admin = members.steps().isEmpty() || certificates.clients().isEmpty() ? etcd : administration();
        for (var change : members.steps()) {
            if (!apply(change, admin.orElseThrow())) {
                return result(Stage.INCOMPLETE, count);
            }
        }
        if (!members.steps().isEmpty()
                || starts.stream().anyMatch(host -> !host.steps().isEmpty())) {
            awaitEtcd();
        }
        certificates.createUsers(step -> say("etcd", step), request.sleeper()).ifPresent(findings::add);
        if (Finding.anyError(findings) || !apply(local.stream().filter(isLogin).toList())) {
            return result(Stage.INCOMPLETE, count);
        }
        request.progress().accept("checking the result");
        findings.addAll(new Doctor(installation, request.options(), request.clock()).etcdAndHosts(topology, Map.of()));
        findings.removeAll(expected);
        return result(Stage.APPLIED, count);
    }

    private Optional<EtcdAdministration> administration() {
        return declared.etcdHosts().isEmpty()
                ? Optional.empty()
                : new EtcdSurvey(installation, topology).administration(request.clock(), request.sleeper());
    }

    private List<LocalStep> localSteps(List<SshKeys.NewKey> newKeys, Map<Path, Secret> etcdClients) {
        var ssh = installation.ssh();
        var steps = new ArrayList<LocalStep>();
        newKeys.forEach(key -> steps.add(new LocalStep(
                "create the SSH key " + ssh.identityFile(), ssh.identityFile(), key.privateKey(), false)));
        trust.additions().stream()
                .sorted(Comparator.comparing(HostKeyTrust.Addition::subject))
                .forEach(added -> steps.add(new LocalStep(
                        "record the host key of %s: %s (%s)"
                                .formatted(added.subject(), added.key().fingerprint(), added.origin()),
                        ssh.knownHostsFile(),
                        new Secret(added.key().line() + "\n"),
                        false)));
        etcdClients.forEach((file, text) -> {
            var description = Files.exists(file)
                    ? "renew the etcd client certificate %s; agents receive theirs with the next apply"
                    : "issue the etcd client certificate %s";
            steps.add(new LocalStep(description.formatted(file), file, text, true));
        });
        return steps;
    }

    private EtcdCredentials planCertificates(
            List<PreparePlan> plans, Set<String> answering, EtcdMembership.Changes membership) throws IOException {
        if (Finding.anyError(findings)) {
            return EtcdCredentials.NONE;
        }
        var created = plans.stream()
                .filter(host -> host.plan().steps().stream().anyMatch(EtcdPlanner::enablesTls))
                .map(host -> host.host().spec())
                .collect(Collectors.toCollection(HashSet::new));
        membership.starting().filter(EtcdMembership.Join::encrypted).forEach(join -> created.add(join.host()));
        var members =
                new EtcdCertificateSurvey(installation, trust, findings::add).members(declared, answering, created);
        var changes = new EtcdLogins(
                        new EtcdCertificates(request.clock().instant(), SecureRandoms.system()),
                        new LoginFiles(installation.etcdClientFiles()))
                .plan(members, declared);
        findings.addAll(changes.findings());
        return changes;
    }

    private List<SurveyedHost> survey(String publicKey, Set<String> answering) {
        var members = etcdMembers();
        var probe = new HostProbe(installation.layout(), Optional.of(publicKey), request.clock());
        // An etcd that answers needs nothing, and its hosts may belong to others.
        var needed = topology.hosts().stream()
                .filter(host -> host.runsPostgres() || (members.contains(host) && !answering.contains(host.name())))
                .toList();
        return Parallel.map(needed, host -> survey(host, probe)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private EtcdMembership.Changes planMembers(EtcdAdministration etcd, List<SurveyedHost> hosts) {
        if (etcdMembers().isEmpty() && removesEtcdMembers) {
            findings.add(HostFindings.error(
                    "etcd",
                    "members",
                    "prepare does not manage an etcd that matriarch.etcd names",
                    "use etcdctl member remove"));
        }
        return etcdMembers().isEmpty() || Finding.anyError(findings)
                ? EtcdMembership.Changes.NONE
                : etcd.plan(etcdMembers(), hosts, removesEtcdMembers);
    }

    private List<PreparePlan> plan(
            String publicKey, List<SurveyedHost> hosts, Set<String> answering, EtcdMembership.Changes membership) {
        var joining = membership.starting().map(EtcdMembership.Join::host).toList();
        var plans = PreparePlan.of(installation.layout(), publicKey, hosts, etcdMembers(), answering, joining);
        plans.forEach(host -> findings.addAll(host.plan().findings()));
        Parallel.map(plans, this::checkPackages).forEach(finding -> finding.ifPresent(findings::add));
        return plans;
    }

    /** With certificates or a user in the configuration, etcd is the administrator's. */
    private List<HostSpec> etcdMembers() {
        var etcd = installation.config().etcd();
        return EtcdTls.isConfigured(etcd) || etcd.login().isPresent() ? List.of() : topology.etcdHosts();
    }

    private Optional<SurveyedHost> survey(HostSpec host, HostProbe probe) {
        var untrusted = trust.check(host);
        untrusted.ifPresent(findings::add);
        return untrusted.isPresent()
                ? Optional.empty()
                : asRoot(host, Logins.PROBE_TIMEOUT, session -> probe.survey(host, session, findings));
    }

    private Optional<Finding> checkPackages(PreparePlan host) {
        if (host.plan().packages().isEmpty() || !host.host().facts().has("program", "apt-get")) {
            return Optional.empty();
        }
        var arguments = Stream.concat(Stream.of("check_packages"), host.plan().packages().stream())
                .toList();
        return asRoot(
                host.host().spec(),
                STEP_TIMEOUT,
                session -> session.run(HostScripts.CHANGE, arguments) instanceof Outcome.Failed(var why)
                        ? Optional.of(host.unavailable(why))
                        : Optional.empty());
    }

    private boolean apply(List<LocalStep> steps) {
        for (var step : steps) {
            say(ORCHESTRATOR, step.description());
            try {
                if (step.replaces()) {
                    installation.account().replace(step.file(), step.text().value());
                } else {
                    installation.account().append(step.file(), step.text().value());
                }
            } catch (IOException failed) {
                findings.add(HostFindings.error(
                        ORCHESTRATOR,
                        "step",
                        "cannot write %s: %s".formatted(step.file(), failed),
                        "run prepare as the user of the server, or with sudo"));
                return false;
            }
        }
        return true;
    }

    private boolean applyOnHosts(List<HostSteps> hosts) {
        var busy = hosts.stream().filter(host -> !host.steps().isEmpty()).toList();
        Parallel.map(
                        busy,
                        host -> asRoot(
                                host.host(),
                                STEP_TIMEOUT,
                                session -> apply(host.host().name(), host.steps(), session)))
                .forEach(failure -> failure.ifPresent(findings::add));
        return !Finding.anyError(findings);
    }

    private Optional<Finding> apply(String host, List<PrepareStep> steps, ShellSession session) {
        for (var step : steps) {
            say(host, step.description());
            if (step.run(session) instanceof Outcome.Failed(var why)) {
                var log = step instanceof PrepareStep.InstallPackages
                        ? " (see /var/log/matriarch-prepare.log on the host)"
                        : "";
                return Optional.of(HostFindings.error(
                        host,
                        "step",
                        "cannot %s: %s".formatted(step.description(), why),
                        "fix the cause%s and run prepare again".formatted(log)));
            }
        }
        return Optional.empty();
    }

    private boolean apply(EtcdMembership.Change change, EtcdAdministration etcd) throws InterruptedException {
        say("etcd", change.description());
        try {
            switch (change) {
                case EtcdMembership.Join join -> {
                    if (applyOnHosts(List.of(new HostSteps(join.host(), etcd.addLearner(join))))) {
                        etcd.promote(join.host());
                    }
                }
                case EtcdMembership.Remove(var member) -> {
                    etcd.remove(member);
                    stopRemoved(member);
                }
            }
        } catch (IOException failed) {
            findings.add(HostFindings.error(
                    "etcd",
                    "members",
                    "cannot %s: %s".formatted(change.description(), failed.getMessage()),
                    "see journalctl -u matriarch-etcd on that host, fix the cause and run prepare again"));
        }
        return !Finding.anyError(findings);
    }

    /** Otherwise systemd restarts it for ever. Its data stays. */
    private void stopRemoved(EtcdMembership.Member member) {
        var host = declared.hosts().stream()
                .filter(one -> one.name().equals(member.host()))
                .findFirst()
                .orElseGet(() -> new HostSpec(
                        new NodeAddress(member.host()), HostSpec.SshOptions.NONE, List.of(), Optional.empty()));
        if (host.etcd().isPresent()) {
            return;
        }
        if (member.healthy()
                && trust.check(host).isEmpty()
                && trust.logins().asRoot(host, Logins.PROBE_TIMEOUT) instanceof Connection.Opened(var session)) {
            try (session) {
                say(host.name(), "stop and disable " + EtcdPlanner.UNIT);
                if (session.run(HostScripts.CHANGE, List.of("stop_unit", EtcdPlanner.UNIT))
                        instanceof Outcome.Succeeded) {
                    return;
                }
            }
        }
        findings.add(HostFindings.warning(
                host.name(),
                "unit",
                "the unit of the removed member was not stopped",
                "if the host still exists, as root: systemctl disable --now " + EtcdPlanner.UNIT));
    }

    /** The final check reports an etcd that has not come up. */
    private void awaitEtcd() throws InterruptedException {
        say("etcd", "waiting for a leader");
        var survey = new EtcdSurvey(installation, topology);
        var deadline = request.clock().instant().plus(ETCD_START_TIMEOUT);
        while (request.clock().instant().isBefore(deadline)
                && !survey.statuses().stream()
                        .allMatch(status -> status instanceof EtcdStatus.Answering member && member.hasLeader())) {
            request.sleeper().pause(Duration.ofMillis(500));
        }
    }

    private <T> Optional<T> asRoot(HostSpec host, Duration timeout, Function<ShellSession, Optional<T>> work) {
        var connection = trust.logins().asRoot(host, timeout);
        if (connection instanceof Connection.Opened(var session)) {
            try (session) {
                return work.apply(session);
            }
        }
        trust.logins().adminFailure(host, connection).ifPresent(findings::add);
        return Optional.empty();
    }

    private void say(String subject, String line) {
        request.progress().accept(subject + ": " + line);
    }

    private Result result(Stage stage, int steps) {
        return new Result(
                stage,
                steps,
                findings.stream().sorted(Comparator.comparing(Finding::subject)).toList());
    }
}
