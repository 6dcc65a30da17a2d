package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.Stanza.Archive;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Timeline;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The histories of timelines in a repository: also those of branches that no server has any more. */
record ArchivedHistory(Commands commands, BackrestFiles files, ClusterName cluster) {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /**
     * The history of a timeline; empty when the repository does not say.
     *
     * @param timeline the newest when empty, as PostgreSQL has it
     */
    Optional<TimelineHistory> of(
            Archive archive, @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Timeline> timeline) {
        var directory = "archive/%s/%s".formatted(cluster, archive.name());
        return ask("repo-ls", "--filter=\\.history$", directory).flatMap(names -> {
            var known = names.lines()
                    .flatMap(name -> TimelineHistory.timelineOf(name).stream())
                    .toList();
            var wanted = timeline.or(() -> known.stream().max(Comparator.naturalOrder()))
                    .orElse(new Timeline(1));
            return known.contains(wanted)
                    ? ask("repo-get", directory + "/" + TimelineHistory.fileName(wanted))
                            .map(text -> TimelineHistory.parse(wanted, text))
                    : Optional.of(new TimelineHistory(List.of(), wanted));
        });
    }

    private Optional<String> ask(String... words) {
        return commands.run(files.command(cluster, words), PATIENCE) instanceof Commands.Ran.Exited exited
                        && exited.succeeded()
                ? Optional.of(exited.output())
                : Optional.empty();
    }
}
