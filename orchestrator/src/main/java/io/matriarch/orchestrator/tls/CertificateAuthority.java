package io.matriarch.orchestrator.tls;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Issues certificates for servers and clients, each with a new EC P-256 key. Immutable and thread-safe. */
public final class CertificateAuthority {

    public static final Duration DEFAULT_VALIDITY = Duration.ofDays(365);

    private static final Duration OWN_VALIDITY = Duration.ofDays(25 * 365);
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    /** RFC 5280, ub-common-name. */
    private static final int LONGEST_COMMON_NAME = 64;

    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final List<X509Certificate> alsoTrusted;
    private final Duration validity;
    private final SecureRandom random;

    private CertificateAuthority(
            List<X509Certificate> chain,
            PrivateKey key,
            List<X509Certificate> alsoTrusted,
            Duration validity,
            SecureRandom random) {
        this.chain = chain;
        this.key = key;
        this.alsoTrusted = alsoTrusted;
        this.validity = validity;
        this.random = random;
    }

    /** A new root CA, valid for 25 years. Its name gets a random suffix, because OpenSSL finds an issuer by name. */
    public static CertificateAuthority create(String name, Instant now, SecureRandom random) {
        try {
            var pair = keyPair(random);
            var self = name("%s %08x".formatted(name, random.nextInt()), Optional.empty());
            var root = builder(self, self, pair.getPublic(), now.minus(CLOCK_SKEW), now.plus(OWN_VALIDITY), random)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(
                    List.of(sign(root, pair.getPrivate())), pair.getPrivate(), List.of(), DEFAULT_VALIDITY, random);
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("cannot create a CA: " + failed.getMessage(), failed);
        }
    }

    /**
     * An existing CA.
     *
     * @param chainPem its certificate, followed by its issuers up to the root
     * @throws IllegalArgumentException when clients would reject what it issues, with the reason
     */
    public static CertificateAuthority of(String chainPem, Secret keyPem, SecureRandom random) {
        var chain = Pem.certificates(chainPem);
        var first = chain.getFirst();
        var usage = first.getKeyUsage();
        Require.that(
                first.getBasicConstraints() >= 0 && (usage == null || usage[5]),
                "%s is not a CA certificate (it needs basicConstraints CA:TRUE and keyCertSign)",
                first.getSubjectX500Principal());
        for (int i = 0; i < chain.size(); i++) {
            Require.that(
                    isSignedBy(chain.get(i), chain.get(Math.min(i + 1, chain.size() - 1))),
                    "the certificate %s must be followed by that of its issuer %s",
                    chain.get(i).getSubjectX500Principal(),
                    chain.get(i).getIssuerX500Principal());
        }
        var authority = new CertificateAuthority(chain, Pem.privateKey(keyPem), List.of(), DEFAULT_VALIDITY, random);
        var trial = authority.issue(
                new Subject("trial", List.of()), first.getNotBefore().toInstant());
        Require.that(
                isSignedBy(Pem.certificates(trial.certificatePem()).getFirst(), first),
                "the private key does not belong to the certificate %s",
                first.getSubjectX500Principal());
        return authority;
    }

    /** The same CA, issuing certificates that are valid for this long. */
    public CertificateAuthority withValidity(Duration issuedFor) {
        return new CertificateAuthority(chain, key, alsoTrusted, issuedFor, random);
    }

    /** The same CA, with further roots in {@link #trustedPem}: those of the previous or the next CA. */
    public CertificateAuthority trusting(String rootsPem) {
        return new CertificateAuthority(chain, key, Pem.certificates(rootsPem), validity, random);
    }

    /** What a client needs to verify a server, such as libpq's {@code sslrootcert}. */
    public String trustedPem() {
        return Pem.of(Stream.concat(Stream.of(chain.getLast()), alsoTrusted.stream())
                .distinct()
                .toList());
    }

    /** With {@link #keyPem}, the arguments of {@link #of}. */
    public String chainPem() {
        return Pem.of(chain);
    }

    public Secret keyPem() {
        return Pem.of(key);
    }

    /** When the first certificate of its chain expires, and with it all that it has issued. */
    public Instant notAfter() {
        return chain.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Whether the first certificate of that text was signed with this CA's key. */
    public boolean hasIssued(String certificatePem) {
        return isSignedBy(Pem.certificates(certificatePem).getFirst(), chain.getFirst());
    }

    /** A certificate that is valid from a day ago, for hosts whose clock is behind; less if the validity is short. */
    public IssuedCertificate issue(Subject subject, Instant now) {
        var backdated = Collections.min(List.of(CLOCK_SKEW, validity.dividedBy(4)));
        try {
            var pair = keyPair(random);
            var issuer = new JcaX509CertificateHolder(chain.getFirst());
            var name = name(subject.commonName(), subject.unit());
            var purposes = new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
            var certificate = builder(
                            issuer.getSubject(),
                            name,
                            pair.getPublic(),
                            now.minus(backdated),
                            now.plus(validity),
                            random)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
            var keyId = SubjectKeyIdentifier.fromExtensions(issuer.getExtensions());
            if (keyId != null) {
                certificate.addExtension(
                        Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId.getKeyIdentifier()));
            }
            if (!subject.names().isEmpty()) {
                certificate.addExtension(Extension.subjectAlternativeName, false, alternativeNames(subject.names()));
            }
            var intermediates = chain.subList(0, chain.size() - 1);
            return IssuedCertificate.of(
                    Pem.of(List.of(sign(certificate, key))) + Pem.of(intermediates), Pem.of(pair.getPrivate()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException(
                    "cannot issue a certificate for %s: %s".formatted(subject.commonName(), failed.getMessage()),
                    failed);
        }
    }

    /** An IPv4 address is a DNS name too: libpq before version 15 looks at no other kind. */
    private static GeneralNames alternativeNames(List<String> names) {
        var all = new ArrayList<GeneralName>();
        for (var name : names) {
            if (IPAddress.isValid(name)) {
                all.add(new GeneralName(GeneralName.iPAddress, name));
            }
            if (!IPAddress.isValidIPv6(name)) {
                all.add(new GeneralName(GeneralName.dNSName, name));
            }
        }
        return new GeneralNames(all.toArray(GeneralName[]::new));
    }

    /** The values are given as ASN.1, because a string that begins with # would be decoded. */
    private static X500Name name(String commonName, Optional<String> unit) {
        var name = new X500NameBuilder();
        unit.ifPresent(value -> name.addRDN(BCStyle.OU, new DERUTF8String(value)));
        var shortened = commonName.substring(0, Math.min(commonName.length(), LONGEST_COMMON_NAME));
        if (!shortened.isEmpty()) {
            name.addRDN(BCStyle.CN, new DERUTF8String(shortened));
        }
        return name.build();
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant from, Instant until, SecureRandom random)
            throws GeneralSecurityException, IOException {
        var serial = new BigInteger(127, random).setBit(127);
        return new JcaX509v3CertificateBuilder(issuer, serial, Date.from(from), Date.from(until), subject, key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder certificate, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        var algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> throw new IllegalArgumentException("the CA's key must be EC or RSA, not " + key.getAlgorithm());
        };
        return new JcaX509CertificateConverter()
                .getCertificate(certificate.build(new JcaContentSignerBuilder(algorithm).build(key)));
    }

    private static KeyPair keyPair(SecureRandom random) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), random);
        return generator.generateKeyPair();
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException other) {
            return false;
        }
    }
}
