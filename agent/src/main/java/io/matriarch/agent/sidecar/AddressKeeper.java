package io.matriarch.agent.sidecar;

import io.matriarch.agent.internal.address.AddressFacts;
import io.matriarch.agent.sidecar.HostAddress.Kept;
import io.matriarch.lease.AddressKey;
import io.matriarch.lease.AddressKey.Outcome;
import io.matriarch.lease.AddressRecord;
import io.matriarch.protocol.agent.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.runtime.Ticker;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the virtual IP on this host while its instance is primary, on a thread of its own. The address never outlasts
 * its lease, whatever happens to this process.
 */
public final class AddressKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AddressKeeper.class);
    private static final String NAME = "virtual IP";
    private static final String ANNOUNCEMENT = "virtual IP announcement";
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    /** As long as the address lasts without a renewal. */
    private static final Duration RENEWAL_PATIENCE = Duration.ofMillis(1_500);

    private static final Duration REST = Duration.ZERO;
    private static final Duration AT_ONCE = Duration.ofMillis(1);
    private static final Duration AGAIN = Duration.ofMillis(250);
    private static final Duration HELD_AGAIN = Duration.ofMillis(100);

    private final String self;
    private final AddressKey key;
    private final Ticker ticker;
    private final Troubles troubles;
    private final AddressProofs proofs;
    private final LinkedBlockingQueue<Optional<Wish>> wishes = new LinkedBlockingQueue<>();
    private final Thread thread;
    private Optional<Wish> told = Optional.empty();
    private Optional<Wish> wish = Optional.empty();
    private Optional<Held> held = Optional.empty();
    /** Uses the key until it has ended. */
    private Optional<Thread> renewing = Optional.empty();

    /** The address as it was last added, with its network interface, so that is not looked up each time. */
    private Optional<HostAddress> place = Optional.empty();

    /**
     * The address that this host should have while its instance is primary.
     *
     * @param leads the epoch in which the instance accepts writes as primary; empty otherwise
     */
    public record Wish(HostAddress address, AddressTerms terms, Optional<Epoch> leads) {

        /** With timings that fit those of the leader lease. */
        public static Wish of(HostAddress address, LeaseTimings leader, boolean quorum, Optional<Epoch> leads) {
            return new Wish(address, AddressTerms.beside(leader, quorum), leads);
        }
    }

    /** The address for which this host holds the lease. */
    private record Held(HostAddress address, AddressClaim claim) {

        boolean fits(Wish wanted) {
            return address.equals(wanted.address())
                    && claim.record().hold().equals(wanted.terms().stated())
                    && wanted.leads().filter(claim.record().epoch()::equals).isPresent();
        }

        Held confirmed(long sentNanos) {
            return new Held(address, AddressClaim.confirmed(claim.record(), sentNanos));
        }
    }

    /**
     * Starts the thread, without an address.
     *
     * @param key the key in etcd that gives the address to one host at a time
     */
    public AddressKeeper(InstanceId self, AddressKey key, Ticker ticker, Troubles troubles) {
        this.self = self.value();
        this.key = key;
        this.ticker = ticker;
        this.troubles = troubles;
        this.proofs = new AddressProofs(ticker.nanos());
        this.thread = Thread.ofVirtual().name("address").start(this::run);
    }

    /** Has to be told of every state of the agent, also while no address is wanted. Returns at once. */
    public void observe(AddressFacts facts, long nowNanos) {
        proofs.observe(facts, nowNanos);
    }

    /** Replaces the desired state; returns at once. */
    public void consider(Wish now) {
        now.leads().ifPresent(epoch -> proofs.acquired(epoch, ticker.nanos()));
        tell(Optional.of(now));
    }

    /** Removes the address, whichever member is primary; returns at once. */
    public void withdraw() {
        tell(Optional.empty());
    }

    private synchronized void tell(Optional<Wish> now) {
        if (!told.equals(now)) {
            told = now;
            wishes.add(now);
        }
    }

    private void run() {
        try {
            wish = wishes.take();
            while (true) {
                var pause = step();
                var next = pause.isZero() ? wishes.take() : wishes.poll(pause.toNanos(), TimeUnit.NANOSECONDS);
                for (var newer = next; newer != null; newer = wishes.poll()) {
                    wish = newer;
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does what is due, and returns the pause until the next step; zero waits for the next update. */
    private Duration step() throws InterruptedException {
        if (held.isPresent()) {
            return wish.filter(held.get()::fits).isPresent() ? renew(held.get()) : giveUp(held.get());
        }
        if (wish.isEmpty()) {
            return REST;
        }
        var wanted = wish.get();
        return wanted.leads().isPresent()
                ? acquire(wanted, wanted.leads().get())
                : key.follow(wanted.terms().quiet(), PATIENCE);
    }

    private Duration acquire(Wish wanted, Epoch epoch) throws InterruptedException {
        var seen = key.look(PATIENCE);
        if (seen.isEmpty()) {
            return AGAIN;
        }
        var remaining = proofs.remaining(seen.get(), self, ticker.nanos());
        if (remaining.isPositive()) {
            return remaining.compareTo(HELD_AGAIN) < 0 ? remaining : HELD_AGAIN;
        }
        var record = new AddressRecord(self, epoch, wanted.terms().stated());
        var sent = ticker.nanos();
        if (key.take(record, seen.get(), PATIENCE) != Outcome.WRITTEN) {
            return AGAIN;
        }
        var now = new Held(wanted.address(), AddressClaim.confirmed(record, sent));
        held = Optional.of(now);
        show(now);
        return wanted.terms().renewEvery();
    }

    private Duration renew(Held last) throws InterruptedException {
        var sent = ticker.nanos();
        return switch (renewal(last)) {
            case WRITTEN -> {
                var now = last.confirmed(sent);
                held = Optional.of(now);
                show(now);
                yield wish.orElseThrow().terms().renewEvery();
            }
            case REFUSED -> {
                LOG.warn(
                        "lost the lease on virtual IP {}", last.address().spec().address());
                yield giveUp(last);
            }
            // The address stays until the lease would expire, and the kernel removes it then.
            case SILENT -> {
                show(last);
                yield AGAIN;
            }
        };
    }

    /** The address is refreshed while etcd does not answer, for as long as the lease allows. */
    private Outcome renewal(Held last) throws InterruptedException {
        var outcome = new AtomicReference<>(Outcome.SILENT);
        var renewal = Thread.ofVirtual()
                .name("address-claim")
                .start(() -> outcome.set(key.renew(last.claim().record(), RENEWAL_PATIENCE)));
        renewing = Optional.of(renewal);
        var pause = untilRefresh(last);
        while (!renewal.join(pause)) {
            show(last);
            var next = untilRefresh(last);
            pause = next.isPositive() ? next : HELD_AGAIN;
        }
        renewing = Optional.empty();
        return Objects.requireNonNull(outcome.get());
    }

    private Duration untilRefresh(Held last) {
        var lastCall = proofs.extended(last.claim()).lastCallNanos() - ticker.nanos();
        return Duration.ofNanos(
                Math.min(lastCall, wish.orElseThrow().terms().renewEvery().toNanos()));
    }

    private void show(Held now) throws InterruptedException {
        var claim = proofs.extended(now.claim());
        var stay = claim.stay(ticker.nanos());
        if (stay.isEmpty()) {
            return;
        }
        var address = place.orElseGet(now.address()::located);
        switch (address.keep(stay.get(), ticker)) {
            case Kept.There() -> {
                if (place.isEmpty()) {
                    LOG.info("added virtual IP {} to this host", address.spec().address());
                    announce(address);
                }
                place = Optional.of(address);
                complain(Optional.empty());
                var gained = Math.max(0, proofs.extended(now.claim()).endNanos() - claim.endNanos());
                var late = ticker.nanos() - stay.get().latestNanos() - gained;
                if (late > AddressClaim.MARGIN.toNanos() && !extend(now, claim.endNanos())) {
                    LOG.warn(
                            "removing virtual IP {}: the ip command was so slow that the address could outlast its lease",
                            address.spec().address());
                    drop(address);
                }
            }
            case Kept.TooLate() ->
                LOG.debug(
                        "the lease on virtual IP {} expired before the address was refreshed",
                        address.spec().address());
            case Kept.Failed(var why) -> {
                place = Optional.empty();
                complain(Optional.of(
                        "cannot add virtual IP %s: %s".formatted(address.spec().address(), why)));
            }
        }
    }

    /** A renewal covers every lifetime that began before it was sent. It is tried only while there is time left to remove the address. */
    private boolean extend(Held last, long endNanos) throws InterruptedException {
        var latest = endNanos - PATIENCE.toNanos();
        try {
            if (renewing.isPresent()
                    && !renewing.get()
                            .join(Duration.ofNanos(latest - ticker.nanos()).minus(AGAIN))) {
                return false;
            }
        } catch (InterruptedException closed) {
            drop(last.address());
            throw closed;
        }
        var sent = ticker.nanos();
        var spare = Duration.ofNanos(latest - sent);
        if (spare.compareTo(AGAIN) < 0 || key.renew(last.claim().record(), spare) != Outcome.WRITTEN) {
            return false;
        }
        held = Optional.of(last.confirmed(sent));
        return true;
    }

    /** That takes seconds, and the lease has to be renewed meanwhile. */
    private void announce(HostAddress address) {
        Thread.ofVirtual()
                .name("announce")
                .start(() -> troubles.tell(
                        Condition.Code.VIRTUAL_IP,
                        ANNOUNCEMENT,
                        address.announce()
                                .map(why -> "cannot announce virtual IP %s on the network: %s"
                                        .formatted(address.spec().address(), why))));
    }

    /** A command that was cut short because this is being closed says nothing about the address. */
    private void complain(@SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<String> trouble) {
        if (!Thread.currentThread().isInterrupted()) {
            troubles.tell(Condition.Code.VIRTUAL_IP, NAME, trouble);
        }
    }

    private Duration giveUp(Held last) {
        if (!drop(last.address())) {
            return AGAIN;
        }
        key.release(PATIENCE);
        held = Optional.empty();
        return AT_ONCE;
    }

    private boolean drop(HostAddress address) {
        place = Optional.empty();
        var complaint = address.drop();
        complain(complaint.map(why ->
                "cannot remove virtual IP %s: %s".formatted(address.spec().address(), why)));
        return complaint.isEmpty();
    }

    /** Stops the thread. The address expires with its lifetime, unless the next agent refreshes it first. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
