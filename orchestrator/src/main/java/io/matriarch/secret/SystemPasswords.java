package io.matriarch.secret;

import io.matriarch.node.NodeProfile;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.PasswordChange;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.cluster.PasswordRotation.Step;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.MetricsSpec;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Brings the secret store to the step of the rotation that the journal has recorded. The current passwords always keep their names. Every
 * method blocks, and may be interrupted, repeated, or run by several orchestrators at once.
 */
public final class SystemPasswords {

    public static final String SUPERUSER = "postgres";
    public static final String REPLICATOR = "replicator";

    private static final String MONITOR = SecretNames.of(MetricsSpec.ROLE.name());
    private static final String PREVIOUS = "previous/" + REPLICATOR;

    /** Which of them the last applied inventory declares; no secret. */
    private static final String DECLARED = "declared";

    private static final String GENERATED = "[\\w-]{32}";

    private final SecretStore secrets;

    public SystemPasswords(SecretStore secrets) {
        this.secrets = secrets;
    }

    /** Makes the current passwords those of {@code profile}'s step; to be called before they are read. Empty if they were never rotated. */
    public Optional<PasswordChange> advance(NodeProfile profile) {
        var cluster = profile.instance().cluster();
        var step = profile.rotation();
        if (step.isEmpty() && profile.replacesUntil().isEmpty()) {
            return Optional.empty();
        }
        step.filter(Step::switched).ifPresent(switched -> switchOnce(profile, switched));
        var next = step.filter(first -> !first.switched()).map(first -> next(cluster, first, REPLICATOR));
        var others = Stream.concat(next.stream(), secrets.get(cluster, PREVIOUS).stream())
                .toList();
        return Optional.of(new PasswordChange(step.map(Step::mark).orElse(""), others))
                .filter(_ -> step.isPresent() || !others.isEmpty());
    }

    private void switchOnce(NodeProfile profile, Step step) {
        var cluster = profile.instance().cluster();
        if (secrets.get(cluster, name(step, "done")).isPresent()) {
            return;
        }
        var replication = next(cluster, step, REPLICATOR);
        secrets.get(cluster, REPLICATOR)
                .filter(current -> !current.equals(replication))
                .ifPresent(current -> secrets.put(cluster, PREVIOUS, current));
        secrets.put(cluster, REPLICATOR, replication);
        secrets.put(cluster, SUPERUSER, next(cluster, step, SUPERUSER));
        var declaredMeanwhile = profile.settings()
                .role(MetricsSpec.ROLE.name())
                .filter(role -> role.passwordRevision() > 0)
                .isPresent();
        if (step.roles().contains(MetricsSpec.ROLE.name()) && !declaredMeanwhile) {
            secrets.put(cluster, MONITOR, next(cluster, step, MONITOR));
        }
        markDone(cluster, step);
    }

    /** A host's configuration is newer than the journal, whose own rotation must then not replace the host's passwords. */
    public void adopt(NodeProfile profile, AgentConfig host) {
        var cluster = profile.instance().cluster();
        profile.rotation().ifPresent(step -> markDone(cluster, step));
        host.passwordChange().stream()
                .flatMap(change -> change.otherReplicationPasswords().stream())
                .findFirst()
                .ifPresent(other -> secrets.put(cluster, PREVIOUS, other));
    }

    /** @param names of {@link #SUPERUSER} and {@link #REPLICATOR}, those whose passwords the inventory has */
    public void recordDeclared(ClusterName cluster, Collection<String> names) {
        secrets.put(cluster, DECLARED, new Secret(String.join(" ", names)));
    }

    /** As last recorded. Where an earlier release has applied the inventory, those that do not look generated. */
    public List<String> declared(ClusterName cluster) {
        var recorded = secrets.get(cluster, DECLARED)
                .map(names -> List.of(names.value().split(" ", -1)));
        return Stream.of(SUPERUSER, REPLICATOR)
                .filter(name -> recorded.map(names -> names.contains(name))
                        .orElseGet(() -> secrets.get(cluster, name)
                                .filter(password -> !password.value().matches(GENERATED))
                                .isPresent()))
                .toList();
    }

    private Secret next(ClusterName cluster, Step step, String role) {
        return secrets.getOrCreate(cluster, name(step, role));
    }

    private void markDone(ClusterName cluster, Step step) {
        secrets.put(cluster, name(step, "done"), new Secret("yes"));
    }

    private static String name(Step step, String part) {
        return "rotation/%s/%s".formatted(step.operation().value(), part);
    }
}
