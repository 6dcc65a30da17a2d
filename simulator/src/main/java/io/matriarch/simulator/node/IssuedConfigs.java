package io.matriarch.simulator.node;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A model of the orchestrator's {@code ConfigurationGuard}. The journal records each configuration that it issues. If a host has a later one, the
 * journal is outdated: links only listen, agents keep their configurations, and every report carries the finding.
 */
public final class IssuedConfigs {

    private record Issue(Instant at, AgentConfig config, boolean paused, boolean removed) {}

    private final VirtualTime time;
    private final Map<InstanceId, Issue> inJournal = new TreeMap<>();
    private final Map<InstanceId, Issue> onHosts = new TreeMap<>();

    public IssuedConfigs(VirtualTime time) {
        this.time = time;
    }

    /** Returns the action that restores the journal's present records. */
    public Runnable backUp() {
        var copy = new TreeMap<>(inJournal);
        return () -> {
            inJournal.clear();
            inJournal.putAll(copy);
        };
    }

    /** For an orchestrator that has just started. */
    public Guard guard() {
        return new Guard();
    }

    /** What one orchestrator has found on the hosts. */
    public final class Guard {
        private final Set<InstanceId> inspected = new TreeSet<>();
        private final Map<InstanceId, AgentConfig> newerOnHost = new TreeMap<>();
        private Optional<NewerConfiguration> newest = Optional.empty();

        private Guard() {}

        /** Call it before anything is written to the host. */
        public void inspect(NodeProfile profile, boolean hasData) {
            var id = profile.instance();
            var found = onHosts.get(id);
            if (!inspected.add(id) || !hasData || found == null || isKnown(profile, found.at())) {
                return;
            }
            newerOnHost.put(id, found.config());
            if (newest.filter(known -> !found.at().isAfter(known.issuedAt())).isEmpty()) {
                var config = found.config();
                newest = Optional.of(new NewerConfiguration(
                        id, found.at(), config.members(), found.paused(), config.keepsHandsOff(), List.of()));
            }
        }

        private boolean isKnown(NodeProfile profile, Instant issuedAt) {
            return limits(profile).anyMatch(limit -> !issuedAt.isAfter(limit));
        }

        private Stream<Instant> limits(NodeProfile profile) {
            return Stream.concat(
                    Stream.ofNullable(inJournal.get(profile.instance())).map(Issue::at),
                    profile.replacesUntil().stream());
        }

        private boolean isOutdated(NodeProfile profile) {
            return newest.filter(found ->
                            profile.replacesUntil().filter(found::isReplacedBy).isEmpty())
                    .isPresent();
        }

        /** The configuration for the host: its own while that is newer, otherwise {@code declared}. */
        public AgentConfig configuration(NodeProfile profile, AgentConfig declared, boolean removed) {
            var id = profile.instance();
            var own = newerOnHost.get(id);
            if (own != null && isOutdated(profile)) {
                return own;
            }
            var issue = inJournal.get(id);
            if (issue == null || !issue.equals(new Issue(issue.at(), declared, profile.paused(), removed))) {
                var at = limits(profile)
                        .map(earlier -> earlier.plusMillis(1))
                        .reduce(time.instant(), BinaryOperator.maxBy(Comparator.naturalOrder()));
                issue = new Issue(at, declared, profile.paused(), removed);
                inJournal.put(id, issue);
            }
            if (!isOutdated(profile)) {
                onHosts.put(id, issue);
            }
            return declared;
        }

        public boolean allows(NodeProfile profile, ToAgent message) {
            return message instanceof ToAgent.RequestReport || !isOutdated(profile);
        }

        public FromAgent annotated(FromAgent message) {
            return newest.isPresent() && message instanceof FromAgent.Reported(var report)
                    ? new FromAgent.Reported(report.with(newest.get()))
                    : message;
        }
    }
}
