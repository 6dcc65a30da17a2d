package io.matriarch.orchestrator.ssh;

import com.google.common.hash.Hashing;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records when each instance's configuration last changed, before it is sent. The record is in the secret store, so it is backed up and lost
 * together with the journal: a host whose configuration is later than the record has had it from a later journal. Calls block.
 */
final class IssuedConfigurations {

    private record Issue(Instant at, String digest) {}

    private final SecretStore secrets;
    private final InstantSource clock;

    IssuedConfigurations(SecretStore secrets, InstantSource clock) {
        this.secrets = secrets;
        this.clock = clock;
    }

    Optional<Instant> lastAt(InstanceId instance) {
        return last(instance).map(Issue::at);
    }

    /**
     * {@code config} with the time of its first issue. Times increase, even if the clock is set back.
     *
     * @param removed makes it a new issue, so that an older journal does not start a removed instance again
     */
    AgentConfig issue(AgentConfig config, NodeProfile profile, boolean removed) {
        var digest = Hashing.sha256()
                .hashString(ProtocolJson.write(config) + removed, StandardCharsets.UTF_8)
                .toString();
        var last = last(config.instance());
        if (last.isPresent() && last.get().digest().equals(digest)) {
            return config.issued(last.get().at());
        }
        var at = Stream.concat(last.map(Issue::at).stream(), profile.replacesUntil().stream())
                .map(earlier -> earlier.plusMillis(1))
                .reduce(clock.instant(), (one, other) -> one.isAfter(other) ? one : other)
                .truncatedTo(ChronoUnit.MILLIS);
        secrets.put(
                config.instance().cluster(),
                SecretNames.configuration(config.instance()),
                new Secret(at + " " + digest));
        return config.issued(at);
    }

    private Optional<Issue> last(InstanceId instance) {
        return secrets.get(instance.cluster(), SecretNames.configuration(instance))
                .map(record -> record.value().split(" ", -1))
                .filter(fields -> fields.length == 2)
                .map(fields -> new Issue(Instant.parse(fields[0]), fields[1]));
    }
}
