package io.matriarch.protocol.etcd;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The credentials for a cluster's external etcd. Each is stored under the inventory key that declares it; an empty one stands for none. */
public final class EtcdSecrets {

    public static final String CA = "pg_etcd_cacert";
    public static final String CERTIFICATE = "pg_etcd_cert";
    public static final String KEY = "pg_etcd_key";
    public static final String PASSWORD = "pg_etcd_password";
    public static final List<String> NAMES = List.of(CA, CERTIFICATE, KEY, PASSWORD);

    private EtcdSecrets() {}

    public static EtcdAccess access(ClusterSettings settings, Function<String, Optional<Secret>> stored) {
        Function<String, Optional<Secret>> get =
                name -> stored.apply(name).filter(secret -> !secret.value().isEmpty());
        return new EtcdAccess(
                get.apply(CA).map(Secret::value),
                get.apply(CERTIFICATE)
                        .flatMap(chain -> get.apply(KEY).map(key -> new EtcdAccess.Identity(chain.value(), key))),
                settings.declared(NamedSetting.ETCD_USER)
                        .flatMap(user -> get.apply(PASSWORD).map(password -> new EtcdAccess.Login(user, password))));
    }

    /** All of {@link #NAMES}, so that none of an earlier adoption stays. */
    public static SortedMap<String, Secret> of(EtcdAccess access) {
        var secrets = new TreeMap<String, Secret>();
        NAMES.forEach(name -> secrets.put(name, new Secret("")));
        access.authorities().ifPresent(pem -> secrets.put(CA, new Secret(pem)));
        access.identity().ifPresent(identity -> {
            secrets.put(CERTIFICATE, new Secret(identity.certificates()));
            secrets.put(KEY, identity.key());
        });
        access.login().ifPresent(login -> secrets.put(PASSWORD, login.password()));
        return secrets;
    }
}
