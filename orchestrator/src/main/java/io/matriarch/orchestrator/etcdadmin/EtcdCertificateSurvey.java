package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.etcd.admin.EtcdClientFiles;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates.Member;
import io.matriarch.orchestrator.ssh.ShellSession.Connection;
import io.matriarch.orchestrator.ssh.ShellSession.Outcome;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostKeyTrust;
import io.matriarch.orchestrator.survey.HostScripts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.survey.Logins;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads the certificates of those members of the inventory's etcd that {@code prepare} may have set up. */
public record EtcdCertificateSurvey(Installation installation, HostKeyTrust trust, Consumer<Finding> findings) {

    /**
     * @param answering the addresses at which an etcd answers. Without a client certificate here that is another etcd, whose hosts may belong
     *     to others
     * @param created the members that this run configures with TLS
     */
    public List<Member> members(Topology declared, Set<String> answering, Set<HostSpec> created) {
        var etcd = installation.config().etcd();
        if (EtcdTls.isConfigured(etcd)) {
            return List.of();
        }
        var files = installation.etcdClientFiles();
        var configured = etcd.endpoints().stream().map(files::file).toList();
        var hosts = declared.etcdHosts().stream()
                .filter(host -> {
                    var file = files.file(EtcdPlanner.clientUrl(host));
                    return (configured.isEmpty() || configured.contains(file))
                            && (Files.exists(file) || !answering.contains(host.name()));
                })
                .toList();
        return Parallel.map(hosts, host -> member(host, created.contains(host), files)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** A host that cannot be read keeps its certificates, which stops nothing unless it is a new member. */
    private Optional<Member> member(HostSpec host, boolean isNew, EtcdClientFiles files) {
        var failure = trust.check(host);
        if (failure.isEmpty()) {
            var connection = trust.logins().asRoot(host, Logins.PROBE_TIMEOUT);
            failure = trust.logins().adminFailure(host, connection);
            if (connection instanceof Connection.Opened(var session)) {
                try (session) {
                    switch (session.run(HostScripts.ETCD_CERTIFICATES, EtcdCertificates.PATHS)) {
                        case Outcome.Succeeded(var output) -> {
                            return Optional.of(Member.of(host, output, isNew, client(host, files)));
                        }
                        case Outcome.Failed(var why) ->
                            failure = Optional.of(HostFindings.error(
                                    host.name(),
                                    "certificates",
                                    "cannot read %s: %s".formatted(EtcdCertificates.DIRECTORY, why),
                                    "fix the cause and run prepare again"));
                    }
                }
            }
        }
        failure.map(finding -> isNew ? finding : HostFindings.atMostWarning(finding))
                .ifPresent(findings);
        return Optional.empty();
    }

    static Optional<EtcdAccess> client(HostSpec host, EtcdClientFiles files) {
        try {
            return files.find(List.of(EtcdPlanner.clientUrl(host)));
        } catch (UncheckedIOException damaged) {
            return Optional.empty();
        }
    }
}
