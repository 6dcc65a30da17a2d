package io.matriarch.app.demo;

import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.RealTime.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One fault of the primary, or one switchover, as the client and the journal see it until the cluster is healthy again.
 */
final class FaultRun {

    private static final Duration LIMIT = Duration.ofSeconds(2 * DemoFiles.RTO_SECONDS + 60);

    private static final Duration POLL = Duration.ofMillis(25);

    /** The instances are polled less often than the journal, since they only show the end. */
    private static final Duration LOOK = Duration.ofMillis(250);

    private final Fault fault;
    private final RunningCluster stage;
    private final LocalHost leader;
    private final FaultTrace timeline;

    private Moment start;
    private long nextSequence;
    private long nextLookNanos;
    private Told told = Told.NOTHING;
    private boolean isDecided;
    private boolean isHealed;

    private FaultRun(Fault fault, RunningCluster stage, LocalHost leader, long nextSequence) {
        this.fault = fault;
        this.stage = stage;
        this.leader = leader;
        this.nextSequence = nextSequence;
        this.timeline = new FaultTrace(stage.narrator()::say);
        this.start = stage.time().now();
        this.isHealed = fault != Fault.HOST;
    }

    /** How many of the client's interruptions have been printed. */
    private enum Told {
        NOTHING,
        LAST_WRITE,
        FIRST_WRITE
    }

    /** @throws InstallationFailure if the cluster does not recover */
    static Outcome play(Fault fault, RunningCluster stage) throws InterruptedException {
        var cluster = stage.api().cluster();
        return new FaultRun(fault, stage, stage.leader(), cluster.sequence() + 1).run();
    }

    private Outcome run() throws InterruptedException {
        strike();
        while (!isOver()) {
            tellEvents();
            tellClient();
            heal();
            timeline.printUntil(sinceFault());
            if (sinceFault().compareTo(LIMIT) > 0) {
                timeline.printAll();
                throw new InstallationFailure(
                        "the cluster did not recover within %s".formatted(Narrator.seconds(LIMIT)));
            }
            stage.time().sleep(POLL);
        }
        tellEvents();
        timeline.printAll();
        return Outcome.of(fault, start.nanos(), stage);
    }

    private void strike() {
        var narrator = stage.narrator();
        switch (fault) {
            case POSTMASTER -> {
                var postmaster = stage.injection().postmaster(leader);
                narrator.step("killing the postmaster of primary %s (PID %d) with SIGKILL; its agent keeps running"
                        .formatted(leader.instance(), postmaster));
                narrator.say("");
                start = stage.time().now();
                stage.injection().killPostmaster(postmaster);
            }
            case HOST -> {
                narrator.step(
                        "simulating a host failure of primary %s: SIGKILL to all its processes, including sshd and the agent"
                                .formatted(leader.instance()));
                narrator.remark(
                        "A real host failure sends no TCP resets, so its failover would first wait 3 s (pg_failover_delay).");
                narrator.say("");
                start = stage.time().now();
                var killed = stage.injection().killHost(leader);
                timeline.add(
                        Duration.ZERO,
                        "fault",
                        "%d processes of %s killed".formatted(killed, leader.instance()),
                        List.of());
            }
            case SWITCHOVER -> {
                narrator.step("planned switchover from %s: matriarch switchover %s"
                        .formatted(leader.instance(), DemoHosts.CLUSTER));
                narrator.say("");
                start = stage.time().now();
                stage.api().switchover();
            }
        }
    }

    private void tellEvents() {
        var page = stage.api().events(nextSequence);
        nextSequence = page.next();
        for (var body : page.events()) {
            EventBody.read(body).ifPresent(event -> {
                timeline.add(
                        start.until(event.at()),
                        "journal " + body.path("sequence").asText(),
                        EventSentences.sentence(event),
                        EventSentences.details(event));
                comment(event);
            });
        }
    }

    private void comment(ClusterEvent event) {
        if (event instanceof FailoverCompleted
                || event instanceof SwitchoverCompleted
                || event instanceof LeaderRestartOrdered) {
            isDecided = true;
        }
        if (event instanceof SwitchoverAbandoned abandoned) {
            throw new InstallationFailure("the switchover was aborted: " + abandoned.reason());
        }
    }

    private void tellClient() {
        var outage = stage.log().outageAfter(start.nanos());
        switch (told) {
            case NOTHING -> {
                var last = outage.map(Interruption::before).or(this::silentSince);
                last.ifPresent(write -> {
                    tell(write, "last acknowledged write");
                    told = Told.LAST_WRITE;
                });
            }
            case LAST_WRITE ->
                outage.ifPresent(interruption -> {
                    tell(interruption.after(), "first acknowledged write after the outage");
                    told = Told.FIRST_WRITE;
                });
            case FIRST_WRITE -> {}
        }
    }

    private Optional<Acknowledgement> silentSince() {
        var silence = stage.time().ticker().nanos() - WriteLog.NOTABLE.toNanos();
        return stage.log().last().filter(last -> last.nanos() < silence);
    }

    private void tell(Acknowledgement write, String what) {
        timeline.add(
                start.until(write.nanos()),
                "client",
                "%s: row %d on %s".formatted(what, write.number(), write.instance()),
                List.of());
    }

    /** A crashed host is booted once the failover is complete. */
    private void heal() throws InterruptedException {
        if (!isHealed && isDecided && told == Told.FIRST_WRITE) {
            isHealed = true;
            stage.injection().boot(leader);
            timeline.add(
                    sinceFault(),
                    "recovered",
                    "host of %s is back up: sshd is listening".formatted(leader.instance()),
                    List.of());
        }
    }

    private boolean isOver() {
        if (!isDecided || !isHealed || told != Told.FIRST_WRITE) {
            return false;
        }
        var now = stage.time().ticker().nanos();
        if (now - nextLookNanos < 0) {
            return false;
        }
        nextLookNanos = now + LOOK.toNanos();
        return stage.isHealthy();
    }

    private Duration sinceFault() {
        return start.until(stage.time().ticker().nanos());
    }
}
