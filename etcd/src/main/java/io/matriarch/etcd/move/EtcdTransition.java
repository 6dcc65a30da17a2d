package io.matriarch.etcd.move;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.client.EtcdFailure;
import io.matriarch.etcd.lease.ClusterLocation;
import io.matriarch.etcd.lease.ClusterLocation.Active;
import io.matriarch.etcd.lease.ClusterLocation.Invited;
import io.matriarch.etcd.lease.ClusterLocation.Sealed;
import io.matriarch.etcd.move.MemberKeys.Reading;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Compares the etcd that a cluster uses with the declared one. Calls block, and throw {@link EtcdFailure}. */
public final class EtcdTransition implements AutoCloseable {

    /** What the declared endpoints are. */
    public enum Verdict {
        /** Members of the etcd that has the cluster. */
        USABLE,
        /** They have a cluster of this name, and the endpoints in use do not answer. */
        PRESUMED,
        /** Another etcd, which does not have the cluster. */
        VACANT,
        /** Another etcd, to which the primary's agent is to move the cluster. */
        INVITED,
        /** The destination of a move that was interrupted after the seal. */
        SEALED,
        /** Another etcd that also has a cluster of this name. */
        OCCUPIED,
        /** Members of more than one etcd. */
        MIXED,
        /** Neither they nor the endpoints in use show the cluster. */
        MISSING,
        /** None of them answers. */
        UNREACHABLE
    }

    private record Answers(List<Reading> readings, List<String> failures) {}

    private final EtcdConnection inUse;
    private final EtcdConnection declared;
    private final ClusterKeyspace keyspace;
    private final List<MemberKeys> from;
    private final List<MemberKeys> to;

    /** Connects to nothing yet. */
    public EtcdTransition(EtcdConnection inUse, EtcdConnection declared, ClusterKeyspace keyspace, Ticker ticker) {
        this.inUse = inUse;
        this.declared = declared;
        this.keyspace = keyspace;
        Function<EtcdConnection, List<MemberKeys>> members = etcd -> etcd.endpoints().stream()
                .map(url -> new MemberKeys(url, etcd.access(), keyspace, ticker))
                .toList();
        this.from = members.apply(inUse);
        this.to = members.apply(declared);
    }

    boolean isFor(EtcdConnection source, EtcdConnection destination, ClusterKeyspace keys) {
        return inUse.equals(source) && declared.equals(destination) && keyspace.equals(keys);
    }

    /** Whether the etcd in use has the cluster. */
    boolean isActive() {
        return ask(from, MemberKeys::read).readings().stream()
                .anyMatch(reading -> reading.residence() instanceof Active);
    }

    /** The destination, if the cluster has left the etcd in use. */
    public Optional<String> sealedFor() {
        return ask(from, MemberKeys::read).readings().stream()
                .map(Reading::residence)
                .filter(Sealed.class::isInstance)
                .map(seal -> ((Sealed) seal).destination())
                .findFirst();
    }

    /** Once this returns, no move that has begun can seal the etcd in use. */
    public void cancel() {
        var answers = ask(from, MemberKeys::read);
        var seen = answers.readings().stream()
                .findFirst()
                .orElseThrow(() -> new EtcdFailure(String.join("; ", answers.failures())));
        if (!(seen.residence() instanceof Active)) {
            throw new EtcdFailure("the etcd at %s no longer has the cluster".formatted(inUse));
        }
        seen.member().cancel(seen);
    }

    /** Whether the declared etcd has the cluster. */
    public boolean hasArrived() {
        return ask(to, MemberKeys::read).readings().stream().anyMatch(reading -> reading.residence() instanceof Active);
    }

    /** Changes no key. The destination is read first, so that a move in between cannot show the cluster in both. */
    public Survey survey() {
        var destination = ask(to, MemberKeys::readAsWriter);
        return new Survey(ask(from, MemberKeys::read), destination);
    }

    private static Answers ask(List<MemberKeys> members, Function<MemberKeys, Reading> read) {
        var failures = new ConcurrentSkipListSet<String>();
        var readings = members.stream()
                .gather(Gatherers.mapConcurrent(members.size(), member -> {
                    try {
                        return Optional.of(read.apply(member));
                    } catch (EtcdFailure failure) {
                        failures.add(String.valueOf(failure.getMessage()));
                        return Optional.<Reading>empty();
                    }
                }))
                .flatMap(Optional::stream)
                .toList();
        return new Answers(readings, List.copyOf(failures));
    }

    /** For two different etcds. */
    private static Verdict between(Reading here, ClusterLocation destination) {
        var source = here.residence();
        if (destination instanceof Active) {
            return source instanceof Active ? Verdict.OCCUPIED : Verdict.USABLE;
        }
        if (source instanceof Active) {
            return here.permitted().filter(destination::equals).isPresent() ? Verdict.INVITED : Verdict.VACANT;
        }
        return source instanceof Sealed seal && destination.equals(new Invited(seal.move()))
                ? Verdict.SEALED
                : Verdict.MISSING;
    }

    /** Both at one moment. Its steps fail if an epoch key has changed since. */
    public final class Survey {

        private final Answers source;
        private final Answers destination;
        private final boolean same;
        private final Verdict verdict;

        private Survey(Answers source, Answers destination) {
            this.source = source;
            this.destination = destination;
            var answering = answering();
            this.same = !answering.isEmpty()
                    && (sourceAnswers()
                            ? there().member().isSameEtcd(here().member())
                            : EtcdConnection.overlap(inUse.endpoints(), answering));
            this.verdict = answering.isEmpty() ? Verdict.UNREACHABLE : judge();
        }

        private Verdict judge() {
            if (!destination.readings().stream()
                    .allMatch(other -> there().member().isSameEtcd(other.member()))) {
                return Verdict.MIXED;
            }
            if (same) {
                return Verdict.USABLE;
            }
            if (!sourceAnswers()) {
                return there().residence() instanceof Active ? Verdict.PRESUMED : Verdict.MISSING;
            }
            return between(here(), there().residence());
        }

        public Verdict verdict() {
            return verdict;
        }

        public boolean sourceAnswers() {
            return !source.readings().isEmpty();
        }

        /** The system identifier of the cluster of this name in the declared etcd, if that is not known to be the etcd in use. */
        public Optional<String> otherSystem() {
            return destination.readings().stream()
                    .findFirst()
                    .filter(_ -> !same)
                    .flatMap(Reading::system);
        }

        /** Without new endpoints that do not answer: they may turn out to belong to another etcd. */
        public EtcdConnection verified() {
            return new EtcdConnection(
                    declared.endpoints().stream()
                            .filter(url ->
                                    answering().contains(url) || (same && EtcdConnection.names(inUse.endpoints(), url)))
                            .toList(),
                    declared.access());
        }

        /** Why the declared endpoints, or some of them, are not used. */
        public String obstacle() {
            var failures = String.join("; ", destination.failures());
            return switch (verdict) {
                case USABLE, PRESUMED -> "a new etcd endpoint is used only once it answers: " + failures;
                case VACANT ->
                    "the etcd at %s is not the cluster's, which is at %s; to move there, run matriarch apply --move-etcd"
                            .formatted(declared, inUse);
                case INVITED, SEALED ->
                    "the move to the etcd at %s is waiting for the primary's agent".formatted(declared);
                case OCCUPIED ->
                    "the etcd at %s is not the cluster's, and has keys under %s; delete them if no cluster uses them"
                            .formatted(declared, keyspace.keys().prefix());
                case MIXED -> "the endpoints %s belong to different etcd clusters".formatted(declared);
                case MISSING ->
                    "the etcd at %s does not have the cluster, and it cannot move there from %s (%s)"
                            .formatted(declared, inUse, whyNoSource());
                case UNREACHABLE -> "etcd is unreachable with the declared credentials and endpoints: " + failures;
            };
        }

        private String whyNoSource() {
            if (!sourceAnswers()) {
                return String.join("; ", source.failures());
            }
            return here().residence() instanceof Sealed seal ? "it has moved to " + seal.destination() : "no epoch key";
        }

        /** The first step of a move, after {@link Verdict#VACANT}. */
        public void invite(OperationId move) {
            var invitation = new Invited(move.value());
            // In this order, no agent can seal the old etcd for an invitation that is being replaced.
            here().member().permit(here(), invitation);
            there().member().invite(there(), invitation);
        }

        boolean isLedBy(InstanceId instance) {
            return here().primary().equals(Optional.of(instance.value()));
        }

        /** The remaining steps, after {@link Verdict#INVITED} or {@link Verdict#SEALED}. */
        void move() {
            here().member().copyTo(there(), here().residence() instanceof Sealed seal ? seal : seal());
        }

        Sealed seal() {
            var seal = new Sealed(
                    ((Invited) there().residence()).move(),
                    there().member().url(),
                    ((Active) here().residence()).epoch());
            here().member().seal(here(), seal);
            return seal;
        }

        private List<String> answering() {
            return destination.readings().stream()
                    .map(reading -> reading.member().url())
                    .toList();
        }

        private Reading here() {
            return source.readings().getFirst();
        }

        private Reading there() {
            return destination.readings().getFirst();
        }
    }

    @Override
    public void close() {
        from.forEach(MemberKeys::close);
        to.forEach(MemberKeys::close);
    }
}
