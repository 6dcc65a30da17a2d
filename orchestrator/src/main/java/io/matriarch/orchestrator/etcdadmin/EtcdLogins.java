package io.matriarch.orchestrator.etcdadmin;

import com.google.common.hash.Hashing;
import io.matriarch.etcd.admin.ClusterLogin;
import io.matriarch.etcd.admin.EtcdClientFiles;
import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates.Member;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.Subject;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adds what {@code pg_etcd_login} needs to the plan of {@link EtcdCertificates}, unless no cluster of that etcd has ever had a login (ADR 59). */
public record EtcdLogins(EtcdCertificates certificates, LoginFiles files) {

    private static final String ROOT_FILE = "root.pem";
    private static final String PATRONICTL_FILE = "patronictl.pem";
    private static final String PATRONICTL_CONFIG = "patronictl.yml";

    /** These are in {@link EtcdCertificates#DIRECTORY} on each member, and only root reads them. */
    static final List<String> MEMBER_FILES = List.of(ROOT_FILE, PATRONICTL_FILE, PATRONICTL_CONFIG);

    /** Reads the orchestrator's files and etcd's users, and changes nothing. */
    public EtcdCredentials plan(List<Member> surveyed, Topology topology) throws IOException {
        var base = certificates.plan(surveyed, topology.etcdHosts().size());
        var members = surveyed.stream().filter(Member::usesTls).toList();
        var declared = declared(topology.instances());
        var clients = new TreeMap<Path, Secret>();
        base.clients().forEach((url, text) -> clients.put(files.shared().file(url), text));
        if (base.authority().isEmpty()
                || (declared.isEmpty()
                        && members.stream()
                                .allMatch(member -> member.loginFiles().isEmpty()))) {
            var findings = base.findings().isEmpty() ? notIssued(declared, topology) : base.findings();
            return new EtcdCredentials(base.hosts(), clients, Optional.empty(), List.of(), findings);
        }
        var authority = base.authority().get();
        var root = identity(EtcdUsers.ROOT, authority);
        clients.putAll(due(files.root(), members, authority, () -> root));
        declared.forEach(login ->
                clients.putAll(due(files.of(login), members, authority, () -> identity(login.user(), authority))));
        var hosts = new ArrayList<HostSteps>();
        for (var member : members) {
            var first = base.hosts().stream()
                    .filter(host -> host.host().equals(member.host()))
                    .flatMap(host -> host.steps().stream());
            hosts.add(new HostSteps(
                    member.host(),
                    Stream.concat(first, steps(member, authority).stream()).toList()));
        }
        var urls = members.stream()
                .map(member -> EtcdPlanner.clientUrl(member.host()))
                .toList();
        var needsShared = needsShared(topology.instances());
        var asRoot =
                new EtcdProbe(new EtcdAccess(Optional.of(authority.trustedPem()), Optional.of(root), Optional.empty()));
        var users = new EtcdUsers(
                asRoot, urls, declared, files.issuedBy(authority.trustedPem()), needsShared, password(authority));
        var plan = users.plan();
        var findings =
                Stream.concat(base.findings().stream(), plan.refusal().stream()).toList();
        return new EtcdCredentials(hosts, clients, Optional.of(users), plan.steps(), findings);
    }

    static boolean needsShared(Stream<HostSpec.Instance> instances) {
        return instances.anyMatch(one -> !one.settings().usesExternalEtcd()
                && ClusterLogin.of(one.id().cluster(), one.settings()).isEmpty());
    }

    static List<ClusterLogin> declared(Stream<HostSpec.Instance> instances) {
        return instances
                .flatMap(one -> ClusterLogin.of(one.id().cluster(), one.settings()).stream())
                .distinct()
                .toList();
    }

    private List<Finding> notIssued(List<ClusterLogin> declared, Topology topology) {
        var urls = topology.etcdHosts().stream().map(EtcdPlanner::clientUrl).toList();
        return declared.stream()
                .filter(login -> urls.stream().map(files.of(login)::file).noneMatch(Files::exists))
                .map(
                        login -> HostFindings.error(
                                login.cluster().value(),
                                "logins",
                                "pg_etcd_login is true, but it needs an etcd that prepare has set up with TLS, SSH access to a host of the group etcd, and no certificates in matriarch.etcd",
                                "remove pg_etcd_login; with your own etcd, pg_etcd_external gives a cluster its own credentials"))
                .toList();
    }

    /** patronictl's password derives from the CA's key, so that every run and every member arrive at the same one. */
    private static Secret password(CertificateAuthority authority) {
        var text = EtcdUsers.PATRONICTL + authority.keyPem().value();
        return new Secret(
                Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString());
    }

    private EtcdAccess.Identity identity(String user, CertificateAuthority authority) {
        var issued = authority.issue(new Subject(user, List.of()), certificates.now());
        return new EtcdAccess.Identity(issued.certificatePem(), issued.keyPem());
    }

    /** The new content of those of a user's files that are missing, damaged, or past half of their validity. */
    private Map<Path, Secret> due(
            EtcdClientFiles own,
            List<Member> members,
            CertificateAuthority authority,
            Supplier<EtcdAccess.Identity> identity) {
        var due = new TreeMap<Path, Secret>();
        for (var member : members) {
            var present = EtcdCertificateSurvey.client(member.host(), own)
                    .flatMap(EtcdAccess::identity)
                    .map(EtcdAccess.Identity::certificates);
            if (!certificates.isCurrent(present, authority)) {
                var text = due.isEmpty()
                        ? EtcdClientFiles.text(authority.trustedPem(), identity.get())
                        : due.firstEntry().getValue();
                due.put(own.file(EtcdPlanner.clientUrl(member.host())), text);
            }
        }
        return due;
    }

    private List<PrepareStep> steps(Member member, CertificateAuthority authority) {
        // The JSON gateway, which patronictl uses, accepts only a certificate without a common name.
        var patronictl = renewal(
                member, PATRONICTL_FILE, new Subject("", List.of(), Optional.of(EtcdUsers.PATRONICTL)), authority);
        var steps = new ArrayList<PrepareStep>();
        if (patronictl.isPresent() || !member.loginFiles().containsKey(PATRONICTL_CONFIG)) {
            steps.add(write(PATRONICTL_CONFIG, patronictlConfig(member.host(), password(authority))));
        }
        patronictl.ifPresent(steps::add);
        renewal(member, ROOT_FILE, new Subject(EtcdUsers.ROOT, List.of()), authority)
                .ifPresent(steps::add);
        return steps;
    }

    private static Secret patronictlConfig(HostSpec member, Secret password) {
        return new Secret("""
                # Written by matriarch prepare. Add your own settings to a copy.
                namespace: /pg/
                etcd3:
                  hosts: [ "%s" ]
                  protocol: https
                  use_proxies: true
                  cacert: %s
                  cert: %s/%s
                  username: %s
                  password: "%s"
                """.formatted(
                        URI.create(EtcdPlanner.clientUrl(member)).getAuthority(),
                        EtcdCertificates.TRUST_FILE,
                        EtcdCertificates.DIRECTORY,
                        PATRONICTL_FILE,
                        EtcdUsers.PATRONICTL,
                        password.value()));
    }

    private Optional<PrepareStep> renewal(Member member, String file, Subject subject, CertificateAuthority authority) {
        if (certificates.isCurrent(Optional.ofNullable(member.loginFiles().get(file)), authority)) {
            return Optional.empty();
        }
        var issued = authority.issue(subject, certificates.now());
        return Optional.of(write(file, EtcdCertificates.joined(issued.keyPem(), issued.certificatePem())));
    }

    private static PrepareStep write(String file, Secret text) {
        return new PrepareStep.WriteSecret(EtcdCertificates.DIRECTORY + "/" + file, "root", "600", text);
    }
}
