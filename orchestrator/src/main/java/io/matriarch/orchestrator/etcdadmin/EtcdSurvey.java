package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.survey.CertificateChecks;
import io.matriarch.orchestrator.survey.CertificateChecks.Named;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.orchestrator.survey.ProgramVersions;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Queries and checks every etcd that the clusters of a topology use. */
public record EtcdSurvey(Installation installation, Topology topology) {

    /** One etcd. */
    private record Group(List<String> urls, Optional<EtcdProbe> probe, List<EtcdStatus> statuses) {}

    private List<Group> groups() {
        var configured = installation.config().etcd().endpoints();
        return (configured.isEmpty() ? topology.etcdGroups() : List.of(configured))
                .stream().map(this::ask).toList();
    }

    /** With the URLs and certificates that the server would choose. */
    private Group ask(List<String> declared) {
        var namespaces = topology.instances()
                .map(instance -> instance.settings().namespace())
                .distinct()
                .toList();
        try {
            var configured = EtcdTls.configured(installation.config().etcd());
            var access = configured.encrypts() ? configured : prepared(configured, declared);
            var urls = new EtcdChoice(List.of())
                    .endpoints(declared).stream()
                            .map(url -> access.encrypts() ? url.replaceFirst("^http:", "https:") : url)
                            .toList();
            var probe = new EtcdProbe(access);
            return new Group(urls, Optional.of(probe), Parallel.map(urls, url -> probe.status(url, namespaces)));
        } catch (IOException | UncheckedIOException unreadable) {
            var why = String.valueOf(unreadable.getMessage());
            var urls = new EtcdChoice(List.of()).endpoints(declared);
            return new Group(urls, Optional.empty(), Parallel.map(urls, url -> new EtcdStatus.Unreachable(url, why)));
        }
    }

    private EtcdAccess prepared(EtcdAccess configured, List<String> declared) {
        var choice = new EtcdChoice(List.of(), configured, Optional.of(installation.etcdClientFiles()));
        return choice.asOrchestrator(choice.endpoints(declared), choice.access(declared));
    }

    public List<EtcdStatus> statuses() {
        return groups().stream().flatMap(group -> group.statuses().stream()).toList();
    }

    /** For the only group of an inventory; empty if the certificates for it are unreadable. */
    public Optional<EtcdAdministration> administration(InstantSource clock, Pause sleeper) {
        var group = groups().getFirst();
        var answering = group.statuses().stream()
                .filter(EtcdStatus.Answering.class::isInstance)
                .map(EtcdStatus::url)
                .toList();
        return group.probe().map(probe -> new EtcdAdministration(answering, probe, clock, sleeper));
    }

    public static String host(String url) {
        return URI.create(url).getHost().replaceAll("[\\[\\]]", "");
    }

    /** @param hosts where a member runs on one of them, its settings count too */
    public List<Finding> findings(List<SurveyedHost> hosts, Instant now) {
        var quota = topology.instances()
                .flatMap(instance -> instance.settings().value(NamedSetting.ETCD_QUOTA).stream())
                .reduce(0L, Math::max);
        var findings = new ArrayList<Finding>();
        for (var group : groups()) {
            var members = group.urls().stream().map(EtcdSurvey::host).toList();
            var retentions = hosts.stream()
                    .filter(host -> members.contains(host.name()))
                    .flatMap(host -> host.facts().answer("etcd", "retention").stream())
                    .toList();
            findings.addAll(new EtcdChecks(group.statuses(), retentions, quota).all());
            group.probe().flatMap(probe -> logins(group, probe)).ifPresent(findings::add);
            group.statuses().stream()
                    .filter(EtcdStatus.Answering.class::isInstance)
                    .flatMap(member -> group.probe().flatMap(probe -> probe.version(member.url())).stream())
                    .distinct()
                    .flatMap(version -> ProgramVersions.ETCD
                            .check(
                                    "etcd",
                                    version,
                                    "upgrade the members one at a time, by one minor version each round")
                            .stream())
                    .forEach(findings::add);
            group.probe()
                    .ifPresent(probe ->
                            findings.addAll(new CertificateChecks(now).all(certificates(probe, group.statuses()))));
        }
        return findings;
    }

    private Optional<Finding> logins(Group group, EtcdProbe probe) {
        var isOnlyEtcd = !installation.config().etcd().endpoints().isEmpty();
        var instances = topology.instances()
                .filter(one ->
                        isOnlyEtcd || EtcdConnection.overlap(one.settings().etcdEndpoints(), group.urls()))
                .toList();
        var logins = EtcdLogins.declared(instances.stream());
        var hasUsers = group.urls().stream()
                .map(new LoginFiles(installation.etcdClientFiles()).root()::file)
                .anyMatch(Files::exists);
        var urls = group.statuses().stream()
                .filter(status -> status instanceof EtcdStatus.Answering member && member.hasLeader())
                .map(EtcdStatus::url)
                .toList();
        return (logins.isEmpty() && !hasUsers) || urls.isEmpty()
                ? Optional.empty()
                : Optional.of(EtcdUsers.check(probe, urls, logins, EtcdLogins.needsShared(instances.stream())));
    }

    private static List<Named> certificates(EtcdProbe probe, List<EtcdStatus> statuses) {
        var all = new ArrayList<Named>();
        try {
            probe.access()
                    .identity()
                    .map(own -> Pem.certificates(own.certificates()).getFirst())
                    .ifPresent(client -> all.add(new Named("the client certificate", client)));
        } catch (IllegalArgumentException damaged) {
            // Every member is reported as unreachable, with this reason.
            return all;
        }
        for (var status : statuses) {
            if (status instanceof EtcdStatus.Answering) {
                probe.certificate(status.url())
                        .ifPresent(member -> all.add(new Named("the certificate of " + status.url(), member)));
            }
        }
        return all;
    }
}
