package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkReport.Result;
import io.matriarch.protocol.logical.LinkStep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The two threads of one link: one runs each step once, and one watches. A new step interrupts the one before, unless that has closed a source. */
final class RunningLink implements LinkWork.Context {

    private static final Logger LOG = LoggerFactory.getLogger(RunningLink.class);
    private static final Duration WATCH_EVERY = Duration.ofSeconds(10);

    /** During a copy, after a step, and while there is trouble. */
    private static final Duration WATCH_CLOSELY = Duration.ofSeconds(2);

    private static final Duration CURRENT_FOR = Duration.ofSeconds(5);

    /** What a link needs of its agent. */
    interface Agent {

        ServerSettings settings();

        boolean mayRun(LinkOrder order);

        void tell(LinkReport report);
    }

    private final LinkHost host;
    private final Agent agent;
    private final LinkStatus status = new LinkStatus();
    private final LinkWork work;
    private volatile LinkOrder order;

    // All that follows is guarded by this.
    private Optional<Result> result = Optional.empty();
    private @Nullable Thread stepper;
    private @Nullable Thread watcher;
    private boolean mayInterrupt;
    private boolean hasEnded;
    private Deadline nextWatch;
    private Deadline nextAttempt;
    private Deadline currentUntil;

    RunningLink(LinkOrder first, LinkHost host, Agent agent) {
        this.host = host;
        this.agent = agent;
        order = first;
        nextWatch = host.waiting().deadline(Duration.ZERO);
        nextAttempt = nextWatch;
        currentUntil = nextWatch;
        work = first instanceof LinkOrder.OfImport ? new ImportWork(this, host) : new FallbackWork(this, host);
    }

    @Override
    public LinkOrder order() {
        return order;
    }

    @Override
    public synchronized boolean isCurrent(LinkOrder of) {
        return !hasEnded && of.request().equals(order.request()) && !currentUntil.hasPassed();
    }

    @Override
    public ServerSettings settings() {
        return agent.settings();
    }

    @Override
    public LinkStatus status() {
        return status;
    }

    /** An orchestrator that is behind the journal must not take an import back to an earlier step. */
    synchronized void accept(LinkOrder next) {
        if (next instanceof LinkOrder.OfImport(var wanted, var _)
                && order instanceof LinkOrder.OfImport(var known, var _)
                && wanted.serial() < known.serial()) {
            return;
        }
        if (!next.request().equals(order.request())) {
            result = Optional.empty();
            nextAttempt = host.waiting().deadline(Duration.ZERO);
            interruptStep();
        }
        order = next;
        currentUntil = host.waiting().deadline(CURRENT_FOR);
        pursue();
        report();
    }

    /** Called with each order, and after each step of the agent. */
    synchronized void pursue() {
        var now = order;
        if (hasEnded || !agent.mayRun(now)) {
            interruptStep();
        } else if (stepper == null && result.isEmpty() && nextAttempt.hasPassed()) {
            mayInterrupt = now instanceof LinkOrder.OfFallback || now.step() != LinkStep.FENCE;
            stepper = Thread.ofVirtual().name("link").start(() -> step(now));
        }
        if (!hasEnded && watcher == null && nextWatch.hasPassed()) {
            watcher = Thread.ofVirtual().name("link-watch").start(() -> watch(now));
        }
    }

    private void interruptStep() {
        if (stepper != null && mayInterrupt) {
            stepper.interrupt();
        }
    }

    private void step(LinkOrder of) {
        var outcome = Optional.<Result>empty();
        try {
            outcome = Optional.of(work.run(of));
        } catch (LinkWork.Unfinished unfinished) {
            status.change(now -> now.withTrouble(Optional.of(words(unfinished))));
        } catch (IOException failed) {
            outcome = Optional.of(Result.failed(words(failed)));
        } catch (RuntimeException bug) {
            LOG.error("internal error in the step {} of {}", of.step(), LinkOrder.nameOf(of.link()), bug);
            status.change(now -> now.withTrouble(Optional.of("internal error; see the agent's log")));
            outcome = Optional.of(Result.failed("internal error; see the agent's log"))
                    .filter(_ -> of.step().mayFail());
        }
        status.activity("");
        synchronized (this) {
            stepper = null;
            if (of.request().equals(order.request())) {
                nextAttempt = host.waiting().deadline(WATCH_CLOSELY);
            }
            if (of.step() != LinkStep.PREPARE && of.step() != LinkStep.FENCE) {
                nextWatch = host.waiting().deadline(Duration.ZERO);
            }
            outcome.filter(_ -> !Thread.currentThread().isInterrupted()).ifPresent(known -> answer(of, known));
            pursue();
        }
    }

    @Override
    public synchronized void answer(LinkOrder of, Result known) {
        if (of.request().equals(order.request())) {
            LOG.info(
                    "{}: {} {} {}",
                    LinkOrder.nameOf(of.link()),
                    of.step(),
                    known.succeeded() ? "done" : "failed:",
                    known.summary());
            result = Optional.of(known);
            report();
        }
    }

    private void watch(LinkOrder of) {
        try {
            if (agent.mayRun(of)) {
                work.watch(of);
            } else {
                work.rest();
            }
        } catch (IOException failed) {
            status.change(now -> now.withTrouble(Optional.of(words(failed))));
        } catch (RuntimeException bug) {
            LOG.error("internal error in the watch of {}", LinkOrder.nameOf(of.link()), bug);
            status.change(now -> now.withTrouble(Optional.of("internal error; see the agent's log")));
        }
        synchronized (this) {
            watcher = null;
            var isSettled = status.get().trouble().isEmpty()
                    && result.isPresent()
                    && of.request().equals(order.request());
            nextWatch = host.waiting().deadline(isSettled ? WATCH_EVERY : WATCH_CLOSELY);
            report();
        }
    }

    private static String words(IOException failed) {
        return UpgradeErrors.brief(
                failed.getClass().getName().startsWith("java.nio")
                        ? failed.toString()
                        : String.valueOf(failed.getMessage()));
    }

    private void report() {
        if (!hasEnded) {
            agent.tell(new LinkReport(order.link(), order.request(), result, status.get()));
        }
    }

    /** Waits for its threads. Returns whether they have ended. */
    boolean end(Duration timeout) {
        List<Thread> threads;
        synchronized (this) {
            hasEnded = true;
            interruptStep();
            Optional.ofNullable(watcher).ifPresent(Thread::interrupt);
            threads = Stream.of(stepper, watcher).filter(Objects::nonNull).toList();
        }
        var hasStopped = host.waiting()
                .until(
                        host.waiting().deadline(timeout),
                        Duration.ofMillis(2),
                        () -> threads.stream().noneMatch(Thread::isAlive));
        try {
            work.end();
        } catch (IOException failed) {
            LOG.warn("cannot end {}: {}", LinkOrder.nameOf(order.link()), failed.getMessage());
        }
        return hasStopped;
    }
}
