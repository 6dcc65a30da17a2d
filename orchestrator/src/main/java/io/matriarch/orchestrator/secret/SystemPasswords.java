package io.matriarch.orchestrator.secret;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.PasswordRotation;
import io.matriarch.protocol.state.PasswordRotation.Step;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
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

    /**
     * The entry that lists which system passwords the last applied inventory declares. Its value is not confidential.
     */
    public static final String DECLARED = "declared";

    private static final String ROTATION = "rotation/";
    private static final String DONE = "done";
    private static final List<String> ROTATED = List.of(REPLICATOR, SUPERUSER, MONITOR);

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
        var next = step.filter(first -> !first.switched() && !isDone(cluster, first))
                .map(first -> next(cluster, first, REPLICATOR));
        var others = Stream.concat(next.stream(), secrets.get(cluster, PREVIOUS).stream())
                .toList();
        return Optional.of(new PasswordChange(step.map(Step::mark).orElse(""), others))
                .filter(_ -> step.isPresent() || !others.isEmpty());
    }

    private void switchOnce(NodeProfile profile, Step step) {
        var cluster = profile.instance().cluster();
        if (isDone(cluster, step)) {
            return;
        }
        var replication = next(cluster, step, REPLICATOR);
        var superuser = next(cluster, step, SUPERUSER);
        var monitor = next(cluster, step, MONITOR);
        // Another caller may have finished and deleted the real ones meanwhile; then these were generated just now.
        if (!isDone(cluster, step)) {
            switchTo(profile, step, replication, superuser, monitor);
        }
        markDone(cluster, step);
    }

    private void switchTo(NodeProfile profile, Step step, Secret replication, Secret superuser, Secret monitor) {
        var cluster = profile.instance().cluster();
        secrets.get(cluster, REPLICATOR)
                .filter(current -> !current.equals(replication))
                .ifPresent(current -> secrets.put(cluster, PREVIOUS, current));
        secrets.put(cluster, REPLICATOR, replication);
        secrets.put(cluster, SUPERUSER, superuser);
        var declaredMeanwhile = profile.settings()
                .role(MetricsSpec.ROLE.name())
                .filter(role -> role.passwordRevision() > 0)
                .isPresent();
        if (step.roles().contains(MetricsSpec.ROLE.name()) && !declaredMeanwhile) {
            secrets.put(cluster, MONITOR, monitor);
        }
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

    /** The value of {@link #DECLARED}. */
    public static Secret declaration(Collection<String> names) {
        return new Secret(String.join(" ", names));
    }

    /**
     * The system passwords that the inventory declares. If an earlier release has applied it, those that do not look
     * generated.
     */
    public List<String> declared(ClusterName cluster) {
        return declaredIn(name -> secrets.get(cluster, name));
    }

    /** The same for a cluster's secrets by name. */
    public static List<String> declaredIn(Function<String, Optional<Secret>> secrets) {
        var recorded =
                secrets.apply(DECLARED).map(names -> List.of(names.value().split(" ", -1)));
        return Stream.of(SUPERUSER, REPLICATOR)
                .filter(name -> recorded.map(names -> names.contains(name))
                        .orElseGet(() -> secrets.apply(name)
                                .filter(password -> !password.value().matches(GENERATED))
                                .isPresent()))
                .toList();
    }

    /** The names of passwords that no rotation needs: of an aborted one that has a successor, or left by a crash or an earlier release. */
    public SortedMap<ClusterName, List<String>> leftovers(Function<ClusterName, ClusterState> states) {
        var all = new TreeMap<>(secrets.names(ROTATION));
        all.replaceAll((cluster, names) -> {
            var needed = states.apply(cluster)
                    .rotation()
                    .map(PasswordRotation::step)
                    .filter(step -> !names.contains(name(step, DONE)))
                    .map(step -> name(step, ""));
            return names.stream()
                    .filter(name -> !name.endsWith("/" + DONE)
                            && needed.filter(name::startsWith).isEmpty())
                    .toList();
        });
        return all;
    }

    private boolean isDone(ClusterName cluster, Step step) {
        return secrets.get(cluster, name(step, DONE)).isPresent();
    }

    private Secret next(ClusterName cluster, Step step, String role) {
        return secrets.getOrCreate(cluster, name(step, role));
    }

    private void markDone(ClusterName cluster, Step step) {
        secrets.put(cluster, name(step, DONE), new Secret("yes"));
        ROTATED.forEach(role -> secrets.delete(cluster, name(step, role)));
    }

    private static String name(Step step, String part) {
        return ROTATION + step.operation().value() + "/" + part;
    }
}
