package io.matriarch.orchestrator.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** Accepts what {@code roots} accept, if its subject has exactly that organizational unit. */
record SameUnit(X509TrustManager roots, String unit) implements X509TrustManager {

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        roots.checkClientTrusted(chain, authType);
        checkUnit(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        roots.checkServerTrusted(chain, authType);
        checkUnit(chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return roots.getAcceptedIssuers();
    }

    private void checkUnit(X509Certificate peer) throws CertificateException {
        var subject = peer.getSubjectX500Principal();
        var units = Stream.of(X500Name.getInstance(subject.getEncoded()).getRDNs(BCStyle.OU))
                .map(name -> name.getFirst().getValue().toString())
                .toList();
        if (!units.equals(List.of(unit))) {
            throw new CertificateException("%s is not an orchestrator of this journal".formatted(subject));
        }
    }
}
