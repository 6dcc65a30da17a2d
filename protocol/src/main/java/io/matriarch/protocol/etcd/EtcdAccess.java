package io.matriarch.protocol.etcd;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.postgres.Secret;
import java.util.Optional;

/**
 * The credentials for an etcd. Certificates and keys are in PEM, as etcd's own flags take them.
 *
 * @param authorities the CA certificates for etcd's members; the JVM's default trust store if absent
 * @param identity the client certificate, for an etcd with {@code --client-cert-auth}
 * @param login where etcd runs with {@code auth enable} and does not know its clients by their certificates
 * @see <a href="https://etcd.io/docs/v3.4/op-guide/security/">etcd: transport security model</a>
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record EtcdAccess(Optional<String> authorities, Optional<Identity> identity, Optional<Login> login) {

    /** For an etcd without TLS or authentication. */
    public static final EtcdAccess OPEN = new EtcdAccess(Optional.empty(), Optional.empty(), Optional.empty());

    /** @param certificates the client's own, followed by the intermediate CAs */
    public record Identity(String certificates, Secret key) {}

    /** An etcd user. */
    public record Login(String user, Secret password) {}

    /** Whether it has any TLS setting. All connections are then encrypted. */
    public boolean encrypts() {
        return authorities.isPresent() || identity.isPresent();
    }
}
