package io.matriarch.core.site;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Reaction;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Delivers {@link SiteMessages}. Part of the cluster actor: not to be touched from anywhere else. */
public final class SiteMessenger {

    private static final Duration FIRST_REPEAT = Duration.ofSeconds(1);
    private static final Duration LONGEST_REPEAT = Duration.ofMinutes(5);

    /** The other clusters of the installation. */
    @FunctionalInterface
    public interface Clusters {

        Clusters NONE = (_, _, _) -> {};

        /** Returns at once. The answer comes on any thread, or never. */
        void execute(ClusterName cluster, ClusterCommand command, Consumer<CommandAnswer> answer);
    }

    private final Clusters clusters;
    private final Consumer<Runnable> inActor;

    private Optional<SiteRequest> message = Optional.empty();
    private Optional<CommandAnswer> answer = Optional.empty();
    private Instant dueSince = Instant.MIN;
    private Instant notBefore = Instant.MIN;

    /** @param inActor runs something in the actor's turn, after which the actor reacts */
    public SiteMessenger(Clusters clusters, Consumer<Runnable> inActor) {
        this.clusters = clusters;
        this.inActor = inActor;
    }

    /** Sends what is due, and returns what follows from its answer. */
    public Optional<Reaction> react(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        var due = state.lifecycle() == Lifecycle.MANAGED && SitePair.isIn(state.settings()) && !state.isOutdated()
                ? SiteMessages.due(state)
                : Optional.<SiteRequest>empty();
        if (!due.equals(message)) {
            message = due;
            answer = Optional.empty();
            dueSince = now;
            notBefore = now;
        }
        if (due.isPresent() && answer.isEmpty() && !now.isBefore(notBefore)) {
            notBefore = now.plus(Collections.min(
                    List.of(FIRST_REPEAT.plus(Duration.between(dueSince, now).dividedBy(4)), LONGEST_REPEAT)));
            // Sites of the same name are in two installations.
            SitePair.of(state.settings())
                    .map(SitePair::peer)
                    .filter(peer -> !peer.equals(state.name()))
                    .ifPresent(peer -> send(peer, due.get()));
        }
        return answer.map(last -> SiteMessages.answered(context, last))
                .filter(events -> !events.isEmpty())
                .map(events -> new Reaction(events, new TreeSet<>()));
    }

    private void send(ClusterName peer, SiteRequest request) {
        clusters.execute(
                peer,
                new ClusterCommand.Site(request, false),
                reply -> inActor.accept(() -> {
                    if (message.equals(Optional.of(request)) && SiteMessages.isFinal(reply)) {
                        answer = Optional.of(reply);
                    }
                }));
    }

    /** Whether it has nothing to send or to repeat. */
    public boolean isIdle() {
        return message.isEmpty() || answer.isPresent();
    }
}
