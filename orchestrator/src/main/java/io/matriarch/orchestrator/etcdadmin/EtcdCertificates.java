package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.etcd.admin.EtcdClientFiles;
import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSteps;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.SubjectNames;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.IssuedCertificate;
import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.orchestrator.tls.Subject;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.HostNames;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the certificates of an etcd that {@code prepare} sets up. Its CA is kept on the members, readable by root, so it lasts as long as
 * that etcd: an orchestrator that has lost everything gets a new client certificate from the next run.
 */
public record EtcdCertificates(Instant now, SecureRandom random) {

    static final String DIRECTORY = "/etc/matriarch-etcd";

    /** etcd reads a key and its certificate for each connection. They share a file, so that one rename renews both. */
    public static final String MEMBER_FILE = DIRECTORY + "/member.pem";

    public static final String TRUST_FILE = DIRECTORY + "/ca.crt";
    private static final String AUTHORITY_FILE = DIRECTORY + "/ca.pem";

    /** The peer port accepts only this name, so that an agent's certificate is of no use there. */
    private static final String MEMBER_NAME = "matriarch-etcd-member";

    /** Long, because nothing but {@code prepare} renews them and expiry demotes every primary. */
    private static final Duration VALIDITY = Duration.ofDays(10 * 365);

    /** Lines of etcd's configuration. */
    static final String SETTINGS = """
            ETCD_TRUSTED_CA_FILE=%1$s
            ETCD_CERT_FILE=%2$s
            ETCD_KEY_FILE=%2$s
            ETCD_CLIENT_CERT_AUTH=true
            ETCD_PEER_TRUSTED_CA_FILE=%1$s
            ETCD_PEER_CERT_FILE=%2$s
            ETCD_PEER_KEY_FILE=%2$s
            ETCD_PEER_CLIENT_CERT_AUTH=true
            ETCD_PEER_CERT_ALLOWED_CN=%3$s
            """.formatted(TRUST_FILE, MEMBER_FILE, MEMBER_NAME);

    /** The arguments of {@code etcd-certificates.sh}. */
    static final List<String> PATHS = List.of(EtcdPlanner.CONFIG_FILE, DIRECTORY, EtcdPlanner.DATA_DIRECTORY);

    /**
     * What a member has.
     *
     * @param usesTls whether its configuration names these files, now or after this run
     * @param authority the CA's key and certificate
     * @param trusted the CA certificate that etcd reads
     * @param client what the orchestrator has for this member
     * @param loginFiles the certificates in the files of {@link EtcdLogins} that exist, by file name
     */
    public record Member(
            HostSpec host,
            boolean usesTls,
            boolean hasData,
            Optional<Secret> authority,
            Optional<String> trusted,
            Optional<String> certificate,
            Optional<EtcdAccess> client,
            Map<String, String> loginFiles) {

        /** @param output of {@code etcd-certificates.sh} */
        static Member of(HostSpec host, String output, boolean isNew, Optional<EtcdAccess> client) {
            var facts = HostFacts.parse(output, Duration.ZERO);
            return new Member(
                    host,
                    isNew || facts.has("etcd", "tls"),
                    facts.has("etcd", "data"),
                    file(facts, "ca.pem").map(Secret::new),
                    file(facts, "ca.crt"),
                    file(facts, "member.pem"),
                    client,
                    EtcdLogins.MEMBER_FILES.stream()
                            .filter(name -> facts.has("etcd", name))
                            .collect(Collectors.toMap(
                                    name -> name, name -> file(facts, name).orElse(""))));
        }

        private static Optional<String> file(HostFacts facts, String name) {
            return facts.answer("etcd", name)
                    .map(text -> new String(Base64.getMimeDecoder().decode(text), StandardCharsets.UTF_8));
        }
    }

    /** @param clients the content of the orchestrator's files, by the members' client URLs */
    public record Changes(
            List<HostSteps> hosts,
            Map<String, Secret> clients,
            List<Finding> findings,
            Optional<CertificateAuthority> authority) {

        public static final Changes NONE = new Changes(List.of(), Map.of(), List.of(), Optional.empty());

        private static Changes of(Finding finding) {
            return new Changes(List.of(), Map.of(), List.of(finding), Optional.empty());
        }
    }

    /**
     * Issues what is missing, damaged, or past half of its validity.
     *
     * @param groupSize a CA is created only if that many members were surveyed, since another one may have a CA already
     */
    public Changes plan(List<Member> surveyed, int groupSize) {
        var members = surveyed.stream().filter(Member::usesTls).toList();
        var found = members.stream()
                .flatMap(member -> member.authority().stream())
                .distinct()
                .toList();
        if (members.isEmpty()) {
            return Changes.NONE;
        }
        if (found.size() > 1) {
            return refuse("the members have different CAs in " + AUTHORITY_FILE);
        }
        if (found.isEmpty()) {
            return members.size() < groupSize || members.stream().anyMatch(Member::hasData)
                    ? refuse("no member that could be read has a CA in " + AUTHORITY_FILE)
                    : plan(members, CertificateAuthority.create(EtcdClientFiles.CA_NAME, now, random));
        }
        CertificateAuthority authority;
        try {
            var text = found.getFirst().value();
            authority = CertificateAuthority.of(
                    text.substring(Math.max(0, text.indexOf("-----BEGIN CERTIFICATE"))), found.getFirst(), random);
        } catch (IllegalArgumentException damaged) {
            return refuse("%s cannot be used: %s".formatted(AUTHORITY_FILE, damaged.getMessage()));
        }
        return plan(members, authority);
    }

    private static Changes refuse(String why) {
        return Changes.of(HostFindings.error(
                "etcd",
                "certificates",
                why,
                "copy the file whose certificate equals %s from a member or a backup".formatted(TRUST_FILE)));
    }

    private Changes plan(List<Member> members, CertificateAuthority found) {
        var authority = found.withValidity(VALIDITY);
        var issued = authority.issue(new Subject(LoginFiles.SHARED_USER, List.of()), now);
        var client = EtcdClientFiles.text(
                authority.trustedPem(), new EtcdAccess.Identity(issued.certificatePem(), issued.keyPem()));
        var clients = new TreeMap<String, Secret>();
        var hosts = new ArrayList<HostSteps>();
        for (var member : members) {
            var present = member.client().flatMap(EtcdAccess::identity).map(EtcdAccess.Identity::certificates);
            if (!isCurrent(present, authority)) {
                clients.put(EtcdPlanner.clientUrl(member.host()), client);
            }
            hosts.add(new HostSteps(member.host(), steps(member, authority)));
        }
        return new Changes(hosts, clients, List.of(), Optional.of(authority));
    }

    private List<PrepareStep> steps(Member member, CertificateAuthority authority) {
        var steps = new ArrayList<PrepareStep>();
        if (member.authority().isEmpty()) {
            steps.add(new PrepareStep.WriteSecret(
                    AUTHORITY_FILE, "root", "600", joined(authority.keyPem(), authority.chainPem())));
        }
        if (member.trusted()
                .filter(text -> text.contains(authority.trustedPem()))
                .isEmpty()) {
            steps.add(new PrepareStep.WriteSecret(TRUST_FILE, "root", "644", new Secret(authority.trustedPem())));
        }
        // Earlier names stay: running clusters, and those of other inventories, verify against them.
        var names = new TreeSet<>(presentNames(member));
        var hasNewName = names.addAll(member.host().ssh().names().stream()
                .filter(HostNames::isDnsName)
                .toList());
        names.add(member.host().name());
        if (hasNewName || !isCurrent(member.certificate(), authority)) {
            var issued = authority.issue(new Subject(MEMBER_NAME, List.copyOf(names)), now);
            steps.add(new PrepareStep.WriteSecret(
                    MEMBER_FILE, "etcd", "640", joined(issued.keyPem(), issued.certificatePem())));
        }
        return steps;
    }

    private static List<String> presentNames(Member member) {
        try {
            return member.certificate()
                    .map(pem -> SubjectNames.of(Pem.certificates(pem).getFirst()))
                    .orElse(List.of());
        } catch (IllegalArgumentException damaged) {
            return List.of();
        }
    }

    boolean isCurrent(Optional<String> certificate, CertificateAuthority authority) {
        try {
            return certificate
                    .filter(authority::hasIssued)
                    .filter(pem -> !IssuedCertificate.of(pem, new Secret("")).isDue(now))
                    .isPresent();
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }

    static Secret joined(Secret key, String certificate) {
        return new Secret(key.value() + certificate);
    }
}
