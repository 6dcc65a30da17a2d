package io.matriarch.orchestrator.wire;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.site.SiteStatus;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One cluster of a pair of sites.
 *
 * @param sequence of the cluster's last event
 * @param generation grows with every change of direction
 * @param peerPrimary address of a primary that answers at the other site
 * @param bothChecked whether {@code refusals} and {@code plan} include the peer: it belongs to this installation, and the caller may see
 *     it
 * @param lagBytes WAL that the standby site has not replayed
 * @param lagSeconds age of the last commit that it has replayed
 * @param token of the demoted site
 * @param switchAccepted whether a planned switch would be accepted now
 * @param refusals why not
 * @param plan what a switch changes, and what it does not carry over
 * @param problems why the leader cannot log in to hosts of the other site
 */
@Schema("Site")
public record SiteBody(
        @Is(ClusterName.class) String cluster,
        long sequence,
        @OneOf(constantsOf = SiteRole.class) String role,
        long generation,
        @Is(ClusterName.class) String peer,
        @OneOf(constantsOf = SiteRole.class) Optional<String> peerRole,
        Optional<String> peerPrimary,
        boolean bothChecked,
        boolean streaming,
        Optional<Long> lagBytes,
        Optional<Double> lagSeconds,
        Optional<String> token,
        boolean switchAccepted,
        List<String> refusals,
        List<String> plan,
        List<String> problems) {

    /** The clusters that have another site. */
    @Schema("Sites")
    public record All(List<SiteBody> sites) {

        public static All of(List<ClusterView> visible) {
            var paired =
                    visible.stream().filter(view -> status(view).isPresent()).toList();
            return new All(paired.stream()
                    .flatMap(view -> SiteBody.of(view, paired).stream())
                    .toList());
        }
    }

    /**
     * Empty for a cluster that belongs to no pair, or is being built.
     *
     * @param visible clusters that the caller may see; its peer adds its own checks and plan if it is among them
     */
    public static Optional<SiteBody> of(ClusterView view, Collection<ClusterView> visible) {
        var peer = visible.stream()
                .filter(other -> arePaired(view.state(), other.state()))
                .findFirst();
        var theirs = peer.flatMap(SiteBody::status);
        return status(view).map(own -> {
            var both = Stream.concat(Stream.of(own), theirs.stream())
                    .sorted(Comparator.comparing(site -> site.record().role()))
                    .toList();
            var peerRecord = theirs.map(SiteStatus::record).or(own::peerRecord);
            var refusals = Stream.concat(Stream.of(view), peer.stream())
                    .flatMap(one -> refusal(one).stream())
                    .distinct()
                    .toList();
            return new SiteBody(
                    view.state().name().value(),
                    view.sequence(),
                    own.record().role().word(),
                    own.record().generation(),
                    own.peer().value(),
                    peerRecord.map(record -> record.role().word()),
                    own.peerPrimary().map(NodeAddress::value),
                    theirs.isPresent(),
                    own.streaming(),
                    own.lagBytes().or(() -> theirs.flatMap(SiteStatus::lagBytes)),
                    own.lag().or(() -> theirs.flatMap(SiteStatus::lag)).map(lag -> lag.toMillis() / 1e3),
                    own.record()
                            .token()
                            .or(() -> peerRecord
                                    .flatMap(SiteRecord::token)
                                    .filter(token ->
                                            token.generation() > own.record().generation()))
                            .map(SiteToken::text),
                    refusals.isEmpty(),
                    refusals,
                    both.stream()
                            .flatMap(site -> site.plan().stream())
                            .distinct()
                            .toList(),
                    own.problems());
        });
    }

    /** A name alone proves nothing: the peer may be a cluster of that name in another installation. */
    public static boolean arePaired(ClusterState one, ClusterState other) {
        return !one.name().equals(other.name())
                && one.system().isPresent()
                && one.system().equals(other.system())
                && names(one, other)
                && names(other, one);
    }

    private static boolean names(ClusterState one, ClusterState other) {
        return SitePair.of(one.settings()).map(SitePair::peer).equals(Optional.of(other.name()));
    }

    private static Optional<SiteStatus> status(ClusterView view) {
        return view.live().flatMap(LiveInputs::site);
    }

    private static Optional<String> refusal(ClusterView view) {
        return view.live()
                .flatMap(LiveInputs::refusal)
                .map(Refusal::sentence)
                .or(() -> status(view).flatMap(SiteStatus::refusal));
    }
}
