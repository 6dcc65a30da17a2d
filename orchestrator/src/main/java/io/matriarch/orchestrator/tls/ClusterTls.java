package io.matriarch.orchestrator.tls;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.member.TlsConfig.Mode;
import io.matriarch.protocol.member.TlsConfig.Offer;
import io.matriarch.protocol.report.TlsReport;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The progress of a cluster's members towards or away from TLS, and the next configuration of each. Pure. No setting is
 * relied on before a member has confirmed it, and none is withdrawn while a member may still rely on it.
 *
 * @param roots the root certificates that members trust, in PEM; empty before there was a certificate
 * @param members what each has confirmed, or else is assumed to have
 */
record ClusterTls(String roots, SortedMap<InstanceId, TlsReport> members) {

    static final ClusterTls NONE = new ClusterTls("", new TreeMap<>());

    ClusterTls {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    ClusterTls confirmed(InstanceId member, TlsReport report) {
        var next = new TreeMap<>(members);
        next.put(member, report);
        return new ClusterTls(roots, next);
    }

    /** With what a host's configuration says of members that have confirmed nothing. Their journal is lost, or of an earlier release. */
    ClusterTls found(AgentConfig onHost) {
        var next = new TreeMap<>(members);
        for (var member : onHost.members()) {
            var id = member.instance();
            var assumed = onHost.tls()
                    .map(tls -> new TlsReport(
                            tls.offerOf(id), tls.mode() != Mode.OFF, tls.https().contains(id), "", ""))
                    .orElse(TlsReport.NONE);
            next.merge(id, assumed, (known, _) -> isAssumed(known) ? assumed : known);
        }
        return new ClusterTls(roots, next);
    }

    /** Whether the report was only assumed, for a member that has never run. */
    private static boolean isAssumed(TlsReport known) {
        return known.offer() != Offer.PENDING
                && !known.required()
                && known.trust().isEmpty()
                && known.issuer().isEmpty();
    }

    /** With these roots too. */
    ClusterTls trusting(String pem) {
        var all = Stream.of(pem, roots)
                .filter(text -> !text.isEmpty())
                .flatMap(text -> Pem.certificates(text).stream())
                .map(root -> Pem.of(List.of(root)))
                .distinct()
                .sorted();
        return new ClusterTls(String.join("", all.toList()), members);
    }

    /**
     * Adds the roots of the present CA, and keeps earlier roots for as long as a member may serve a certificate of
     * theirs.
     */
    ClusterTls trusting(String pem, String issuer, NodeProfile profile) {
        var isThrough =
                withCertificates(profile).allMatch(member -> member.issuer().equals(issuer));
        return (isThrough ? new ClusterTls("", members) : this).trusting(pem);
    }

    /** Whether a certificate of the present CA would be accepted by all. */
    boolean isTrustedByAll(NodeProfile profile) {
        var trust = TlsConfig.identify(roots);
        return withCertificates(profile).allMatch(member -> member.trust().equals(trust));
    }

    /** What has to be recorded before that instance gets its next configuration. */
    ClusterTls issuing(NodeProfile profile) {
        var settings = profile.settings();
        var mode = mode(profile);
        var next = new TreeMap<>(members);
        ids(profile).forEach(id -> {
            var known = members.getOrDefault(id, unbuilt(settings));
            next.put(
                    id,
                    new TlsReport(
                            mode == Mode.OFF ? Offer.PENDING : known.offer(),
                            known.required() || (mode == Mode.REQUIRED && id.equals(profile.instance())),
                            known.https() && settings.usesHttps(),
                            known.trust(),
                            known.issuer()));
        });
        return new ClusterTls(roots, next);
    }

    /** A member without a report has never run, so it starts as the cluster is declared. */
    private static TlsReport unbuilt(ClusterSettings settings) {
        var offer = settings.parameters().containsKey("ssl_cert_file") ? Offer.OWN : Offer.ISSUED;
        return new TlsReport(settings.usesTls() ? offer : Offer.PENDING, false, settings.usesHttps(), "", "");
    }

    Mode mode(NodeProfile profile) {
        if (profile.settings().usesTls()) {
            return Mode.REQUIRED;
        }
        return ids(profile).map(this::of).anyMatch(TlsReport::required) ? Mode.OPTIONAL : Mode.OFF;
    }

    boolean needsCertificate(NodeProfile profile) {
        return mode(profile) != Mode.OFF || profile.settings().usesHttps();
    }

    TlsConfig configuration(NodeProfile profile, TlsConfig.Certificate certificate) {
        var offers = new TreeMap<InstanceId, Offer>();
        ids(profile).forEach(id -> offers.put(id, of(id).offer()));
        var https = ids(profile).filter(id -> of(id).https()).toList();
        return new TlsConfig(certificate, roots, mode(profile), offers, https);
    }

    private Stream<TlsReport> withCertificates(NodeProfile profile) {
        return ids(profile).filter(this::hasCertificate).map(this::of);
    }

    /** Whether the member may be serving a certificate. */
    private boolean hasCertificate(InstanceId member) {
        return of(member).offer() != Offer.PENDING
                || of(member).required()
                || of(member).https();
    }

    /** Whether one of the roots is the issuer of that chain. */
    boolean trusts(String chainPem) {
        var last = Pem.certificates(chainPem).getLast();
        return Pem.certificates(roots).stream()
                .anyMatch(root -> root.getSubjectX500Principal().equals(last.getIssuerX500Principal()));
    }

    /** Drops the member's confirmation of roots or a certificate that {@code config} replaces. */
    ClusterTls sending(InstanceId member, TlsConfig config) {
        var known = of(member);
        return confirmed(
                member,
                new TlsReport(
                        known.offer(),
                        known.required(),
                        known.https(),
                        known.trust().equals(config.trust()) ? known.trust() : "",
                        known.issuer().equals(config.certificate().issuer()) ? known.issuer() : ""));
    }

    private TlsReport of(InstanceId member) {
        return members.getOrDefault(member, TlsReport.NONE);
    }

    private static Stream<InstanceId> ids(NodeProfile profile) {
        return Stream.concat(profile.members().stream().map(Member::instance), Stream.of(profile.instance()))
                .distinct();
    }
}
