package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.SecretReference;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The credentials for write requests to the agents' REST port. The settings have {@link NamedSetting#REST_USER} exactly if those requests
 * are enabled. Earlier releases ignored both keys, so a value that cannot be used is a notice and no error.
 */
public final class RestLogin {

    static final String PASSWORD = "patroni_password";

    private static final String DEFAULT_USER = "postgres";

    private final TypedReader reader;

    public RestLogin(TypedReader reader) {
        this.reader = reader;
    }

    public DeclaredCluster addTo(DeclaredCluster cluster, HostVariables primary) {
        var settings = cluster.spec().settings();
        var declaredUser = declared(primary, NamedSetting.REST_USER.key());
        var user = declaredUser.isPresent() ? settings.declared(NamedSetting.REST_USER) : Optional.of(DEFAULT_USER);
        var password = user.flatMap(_ -> declared(primary, PASSWORD)).flatMap(this::password);
        var keeps = settings.value(NamedSetting.REST_KEEPS_PASSWORD).orElseThrow();
        if (declared(primary, PASSWORD).isEmpty() && !keeps) {
            declaredUser.ifPresent(value ->
                    reader.findings().adjusted(value, "patroni_username has no effect without patroni_password"));
        }
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.compute(
                NamedSetting.REST_USER.key(),
                (_, _) -> user.filter(_ -> keeps || password.isPresent()).orElse(null));
        var next = Declarations.with(cluster, settings.withNamed(named));
        return next.withRestPassword(password.or(next::restPassword));
    }

    /** For a client that collects the secrets of an inventory whose host names only the server can resolve. */
    public void readPassword(HostVariables primary) {
        declared(primary, PASSWORD).ifPresent(this::password);
    }

    private static Optional<Value> declared(HostVariables host, String key) {
        return host.get(key).filter(value -> !TypedReader.isNull(value));
    }

    private Optional<Secret> password(Value value) {
        Optional<Secret> password = Optional.empty();
        if (value.node() instanceof YamlNode.Scalar scalar) {
            var reference = SecretReference.of(scalar);
            password = (reference.isPresent()
                            ? reader.secretIfAvailable(value, reference.get())
                            : Optional.of(scalar.text())
                                    .filter(text -> scalar.literal() || !(text.contains("{{") || text.contains("{%"))))
                    .filter(text -> !text.isEmpty())
                    .map(Secret::new);
        }
        if (password.isEmpty()) {
            reader.findings()
                    .adjusted(
                            value,
                            "patroni_password is empty, a template, an unavailable secret or not text; patronictl cannot change this cluster");
        }
        return password;
    }
}
