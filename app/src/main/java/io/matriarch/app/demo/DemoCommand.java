package io.matriarch.app.demo;

import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.ChildProcesses;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.Teardown;
import io.matriarch.simulator.installation.WorkDirectory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "demo",
        description = {
            "Demonstrate a failover on this machine.",
            "Starts etcd, sshd, an orchestrator and PostgreSQL on"
                    + " loopback addresses, injects a fault while a client writes, and reports the outage and any lost"
                    + " writes. Runs until Ctrl-C unless --once is given.",
        },
        footer = {
            "",
            "Examples:",
            "  matriarch demo",
            "  matriarch demo --once --fault host",
            "  matriarch demo --nodes 5 --fault none",
            "",
            "Faults:",
            "  postmaster  SIGKILL to the primary's postmaster",
            "  host        SIGKILL to all processes on the primary's host",
            "  none        a planned switchover instead of a fault",
            "  Without --fault: postmaster, then a switchover.",
            "",
            "With --once, exits with 0 if no acknowledged write was lost, the outage was within pg_rto and cleanup succeeded.",
            "Otherwise it exits with 1 and keeps the logs.",
        })
public final class DemoCommand implements Subcommand, Callable<Integer> {

    private static final int DONE = 0;
    private static final int FAILED = 1;

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of instances, 2 to 9 (default: ${DEFAULT-VALUE}).")
    private int count = 3;

    @Option(names = "--fault", paramLabel = "none|postmaster|host", description = "Fault to inject on the primary.")
    private @Nullable FaultOption fault;

    @Option(names = "--once", description = "Run the demo once, clean up and exit.")
    private boolean once;

    @Spec
    private @Nullable CommandSpec spec;

    /** Lower case, as on the command line. */
    enum FaultOption {
        none(DemoPlan.NONE),
        postmaster(DemoPlan.POSTMASTER),
        host(DemoPlan.HOST);

        private final DemoPlan script;

        FaultOption(DemoPlan script) {
            this.script = script;
        }
    }

    @Override
    public Integer call() {
        if (spec != null && (count < DemoHosts.FEWEST || count > DemoHosts.MOST)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes %d: must be between %d and %d".formatted(count, DemoHosts.FEWEST, DemoHosts.MOST));
        }
        var time = RealTime.real();
        var narrator = new Narrator(new PrintWriter(System.out, true, StandardCharsets.UTF_8), time);
        try {
            return prepare(narrator, time);
        } catch (InstallationFailure impossible) {
            System.err.println("matriarch: " + impossible.sentence());
            return FAILED;
        }
    }

    private int prepare(Narrator narrator, RealTime time) {
        var programs = Programs.find();
        var account = Account.unprivileged();
        var nodes = DemoHosts.first(count);
        var workplace = WorkDirectory.create("matriarch-demo", account);
        var children = new ChildProcesses(workplace);
        var teardown = new Teardown(workplace, children, time);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> onInterrupt(teardown, narrator), "teardown"));
        var demo = new Demo(nodes, programs, account, workplace, children, teardown, narrator, time);
        return perform(demo, teardown, workplace, narrator);
    }

    private int perform(Demo demo, Teardown teardown, WorkDirectory workplace, Narrator narrator) {
        try {
            var stage = demo.build();
            var good = demo.play(fault == null ? DemoPlan.BOTH : fault.script, stage);
            if (!once) {
                demo.invite(stage);
                demo.watch(stage);
            }
            return good
                    ? end(teardown, narrator)
                    : giveUp(
                            "a write was lost, the outage exceeded pg_rto, or the journal replay differs; see above",
                            teardown,
                            workplace,
                            narrator);
        } catch (InstallationFailure failure) {
            return giveUp(failure.sentence(), teardown, workplace, narrator);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return giveUp("interrupted", teardown, workplace, narrator);
        }
    }

    private static int end(Teardown teardown, Narrator narrator) {
        narrator.step("cleaning up");
        var left = teardown.run(false);
        if (left.isEmpty()) {
            narrator.remark("all processes stopped and all files removed");
            return DONE;
        }
        left.forEach(thing -> narrator.remark("not cleaned up: " + thing));
        return FAILED;
    }

    private static int giveUp(String reason, Teardown teardown, WorkDirectory workplace, Narrator narrator) {
        narrator.say("");
        narrator.say("FAILED: " + reason);
        var left = teardown.run(true);
        left.forEach(thing -> narrator.remark("not cleaned up: " + thing));
        narrator.say("Logs are kept in %s and in the instance directories next to it.".formatted(workplace.logs()));
        return FAILED;
    }

    /** Runs on Ctrl-C, and also after a normal end, when everything is stopped already. */
    private static void onInterrupt(Teardown teardown, Narrator narrator) {
        narrator.silenceOthers();
        if (!teardown.isDone()) {
            narrator.say("");
            narrator.say("Cleaning up ...");
            teardown.run(false).forEach(thing -> narrator.say("not cleaned up: " + thing));
        }
    }
}
