package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.site.SiteRole;
import java.util.Optional;

/**
 * A leader's change between primary and standby leader. The journal records it as a failover to that same leader, in one decision with the
 * site's new role, so only a reader that goes in order can tell it from a failover.
 *
 * @param operation of that failover
 */
public record SiteTransition(Optional<SiteRoleChanged> role, Optional<OperationId> operation) {

    public static final SiteTransition NONE = new SiteTransition(Optional.empty(), Optional.empty());

    /** After the next event of the same cluster. */
    public SiteTransition after(ClusterEvent event) {
        return switch (event) {
            case SiteRoleChanged e -> new SiteTransition(Optional.of(e), operation);
            case FailoverStarted e
            when role.filter(changed -> follows(changed, e)).isPresent() ->
                new SiteTransition(role, Optional.of(e.operation()));
            default -> this;
        };
    }

    public static boolean follows(SiteRoleChanged changed, FailoverStarted started) {
        return changed.at().equals(started.at()) && started.from().equals(Optional.of(started.to()));
    }

    public boolean includes(ClusterEvent event) {
        return sentence(event).isPresent();
    }

    /** Empty for an event that is none of its steps. */
    public Optional<String> sentence(ClusterEvent event) {
        var target = role.filter(changed -> changed.record().role() == SiteRole.WRITABLE)
                        .isPresent()
                ? "primary"
                : "standby leader";
        return operation.map(id -> switch (event) {
            case FailoverStarted e
            when e.operation().equals(id) -> "%s becomes the %s, epoch %s".formatted(e.to(), target, e.epoch());
            case FailoverCompleted e
            when e.operation().equals(id) ->
                "%s is the %s, epoch %s, timeline %s".formatted(e.leader(), target, e.epoch(), e.timeline());
            default -> null;
        });
    }
}
