package io.matriarch.app.demo;

import io.matriarch.app.cli.shell.InstanceTable;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.orchestrator.access.AccountToken;
import io.matriarch.orchestrator.access.TokenFile;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.ChildProcesses;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalEtcd;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.Sshd;
import io.matriarch.simulator.installation.Teardown;
import io.matriarch.simulator.installation.WorkDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the demo. */
final class Demo {

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);

    /** Long enough for a few hundred rows. */
    private static final Duration WARM_UP = Duration.ofSeconds(2);

    private static final int ATTEMPTS = 4;

    private final List<LocalHost> nodes;
    private final Programs programs;
    private final Account account;
    private final WorkDirectory workplace;
    private final ChildProcesses children;
    private final Teardown teardown;
    private final Narrator narrator;
    private final RealTime time;
    private final Ports ports;
    private String token = "";

    Demo(
            List<LocalHost> nodes,
            Programs programs,
            Account account,
            WorkDirectory workplace,
            ChildProcesses children,
            Teardown teardown,
            Narrator narrator,
            RealTime time) {
        this.nodes = List.copyOf(nodes);
        this.programs = programs;
        this.account = account;
        this.workplace = workplace;
        this.children = children;
        this.teardown = teardown;
        this.narrator = narrator;
        this.time = time;
        var first = DefaultPortsLock.claim();
        first.ifPresent(teardown::closing);
        this.ports = Ports.free(nodes, first.isPresent());
    }

    /** Starts everything, and returns when the cluster is up and a client writes to it. */
    RunningCluster build() throws InterruptedException {
        introduce();
        startEtcd();
        var injection = bootHosts();
        var api = startOrchestrator();
        applyInventory(api);
        return startClient(api, injection);
    }

    /** Whether every fault ended as promised. */
    boolean play(DemoPlan script, RunningCluster stage) throws InterruptedException {
        var good = true;
        for (var fault : script.faults()) {
            good &= play(fault, stage);
        }
        return good;
    }

    /** A crash with a commit in flight ends in a restart instead of a failover, and is then repeated. */
    private boolean play(Fault fault, RunningCluster stage) throws InterruptedException {
        for (var attempt = 1; ; attempt++) {
            time.sleep(WARM_UP);
            var outcome = FaultRun.play(fault, stage);
            if (!report(outcome, stage)) {
                return false;
            }
            if (!outcome.isRestartInPlace() || attempt == ATTEMPTS) {
                return true;
            }
            narrator.say("");
            narrator.remark(
                    "The primary crashed with WAL that no standby had received. A promotion could have lost a commit,");
            narrator.remark(
                    "so PostgreSQL was restarted in place, which takes longer. Repeating the crash to show a failover:");
        }
    }

    private void introduce() {
        narrator.say("Matriarch demo: %d PostgreSQL servers on this machine, each on its own simulated host."
                .formatted(nodes.size()));
        narrator.say("Working directory: %s; PostgreSQL runs as user %s.".formatted(workplace.root(), account.name()));
        ports.surprises().forEach(narrator::say);
    }

    private void startEtcd() throws InterruptedException {
        narrator.step(
                "starting etcd on 127.0.0.1:%d; it holds the leader key and its lease".formatted(ports.etcdClient()));
        new LocalEtcd(children, programs, account, workplace, List.of(DemoFiles.etcd(ports)), time).start();
    }

    private FaultInjector bootHosts() throws InterruptedException {
        narrator.step("starting sshd on %s, port %d; the orchestrator manages the hosts over SSH and verifies host keys"
                .formatted(nodes.stream().map(LocalHost::address).collect(Collectors.joining(", ")), ports.ssh()));
        var sshd = new Sshd(children, programs, account, workplace, ports.ssh(), time);
        sshd.prepare(nodes);
        var injection = new FaultInjector(workplace, sshd);
        for (var node : nodes) {
            injection.boot(node);
        }
        return injection;
    }

    private OrchestratorApi startOrchestrator() throws InterruptedException {
        narrator.step("matriarch server --config %s: the orchestrator journals each decision before acting on it"
                .formatted(workplace.configuration()));
        token = token();
        workplace.write(
                workplace.configuration(),
                DemoFiles.configuration(workplace, account, ports, tokenFile(), javaForAgents()));
        var api = teardown.closing(
                new OrchestratorApi(URI.create("http://127.0.0.1:" + ports.http()), DemoHosts.CLUSTER, token));
        OrchestratorProcess.start(children, workplace, List.of(), api, time);
        return api;
    }

    /** Where this account's command line looks for it. */
    private Path tokenFile() {
        return AccountToken.file(
                        name -> Optional.ofNullable(System.getenv(name)).filter(text -> !text.isEmpty()), ports.http())
                .orElse(workplace.orchestrator().resolve("admin.token"));
    }

    /** A token that the demo has created ends with it, because it is printed. */
    private String token() {
        var file = tokenFile();
        try {
            if (Files.notExists(file)) {
                teardown.closing(() -> Files.deleteIfExists(file));
            }
            return new TokenFile(file).readOrCreate(SecureRandoms.system()).value();
        } catch (IOException unusable) {
            throw new InstallationFailure(String.valueOf(unusable.getMessage()));
        }
    }

    /** Empty for the shipped runtime. A build without one uses this JVM's home, if the hosts' user can run it and node.java-home accepts its path. */
    private String javaForAgents() {
        var home = OrchestratorProcess.javaHome();
        var isShipped = Demo.class.getResource("/io/matriarch/orchestrator/server/shipped/runtime.tar.gz") != null;
        var isValidSetting = home.toString().matches("[A-Za-z0-9._/-]+");
        return !isShipped && isValidSetting && account.canRun(home.resolve("bin/java")) ? home.toString() : "";
    }

    private void applyInventory(OrchestratorApi api) throws InterruptedException {
        narrator.step("matriarch apply %s: creating the cluster on empty hosts".formatted(workplace.inventory()));
        var inventory = DemoFiles.inventory(nodes, ports);
        workplace.write(workplace.inventory(), inventory);
        api.apply(workplace.inventory().toString(), inventory)
                .steps()
                .forEach(step -> narrator.remark(step.sentence()));
        narrator.remark("The inventory has no pg_rpo, so each commit waits for a standby while one keeps up.");
        var progress = new DemoProgress(api, narrator);
        if (!time.await(BUILD_LIMIT, progress::tellWhetherDone)) {
            throw new InstallationFailure("the cluster did not start within " + Narrator.seconds(BUILD_LIMIT));
        }
        narrator.step("matriarch list");
        showTable(api);
    }

    private RunningCluster startClient(OrchestratorApi api, FaultInjector injection) {
        narrator.step("starting a client that inserts a row on the primary every 10 ms");
        var log = new WriteLog();
        var client = teardown.closing(new WritingClient(new Login(ports.postgres()), nodes, log, time));
        var stage = new RunningCluster(nodes, api, client, log, injection, narrator, time);
        client.start(stage.leader());
        return stage;
    }

    private boolean report(Outcome outcome, RunningCluster stage) {
        narrator.say("");
        outcome.lines().forEach(narrator::remark);
        narrator.say("");
        showTable(stage.api());
        return outcome.isGood();
    }

    private void showTable(OrchestratorApi api) {
        InstanceTable.lines(api.cluster().rows()).forEach(narrator::remark);
    }

    /** Prints the client's interruptions until the demo is stopped. */
    void watch(RunningCluster stage) throws InterruptedException {
        var since = time.ticker().nanos();
        while (true) {
            for (var interruption : stage.log().interruptionsAfter(since)) {
                since = interruption.after().nanos();
                narrator.progress(sentence(interruption));
            }
            time.sleep(POLL);
        }
    }

    private static String sentence(Interruption interruption) {
        var millis = interruption.duration().toMillis();
        return interruption.isChangeOfLeader()
                ? "client: writes resumed on %s, %,d ms after the last write on %s"
                        .formatted(
                                interruption.after().instance(),
                                millis,
                                interruption.before().instance())
                : "client: no write was acknowledged for %,d ms".formatted(millis);
    }

    /** What to try while it runs. */
    void invite(RunningCluster stage) {
        var launcher = Files.isRegularFile(Path.of("matriarch")) ? "./matriarch" : "matriarch";
        var matriarch = ports.http() == Ports.HTTP
                ? launcher
                : "MATRIARCH_URL=http://127.0.0.1:%d %s".formatted(ports.http(), launcher);
        narrator.say("");
        narrator.say("Web console: http://127.0.0.1:%d/ui/".formatted(ports.http()));
        narrator.say("API token: " + token);
        narrator.say("");
        narrator.say("The cluster and the client run until Ctrl-C. Try these in another terminal:");
        narrator.say("");
        for (var command :
                List.of("list", "events pg-demo --follow", "switchover pg-demo", "replay pg-demo --verify")) {
            narrator.remark(matriarch + " " + command);
        }
        narrator.remark("psql '%s'".formatted(new Login(ports.postgres()).url(nodes)));
        narrator.remark("kill -9 $(head -1 %s)"
                .formatted(workplace.postmasterPid(stage.leader().instance())));
        narrator.say("");
    }
}
