package io.matriarch.simulator.lab;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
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
import io.matriarch.simulator.installation.WorkDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A real cluster on its own hosts, built over SSH from an inventory. {@link #close} removes all its processes,
 * namespaces and files, except logs that are to be kept.
 */
public final class Lab implements AutoCloseable {

    private static final String NAME = "matriarch-live";
    private static final int ETCD_MEMBERS = 3;
    private static final int ETCD_CLIENT = 2379;
    private static final int ETCD_PEER = 2380;
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(3);
    private static final Path POSTGRES = Path.of("/usr/lib/postgresql");
    private static final String TOKEN = "live-laboratory";

    private final LabNetwork net;
    private final ClusterSettings settings;
    private final RealTime time;
    private final Account account = Account.unprivileged();
    private final Programs programs = Programs.find();
    private final Namespaces namespaces;
    private final WorkDirectory workDirectory;
    private final ChildProcesses children;
    private final OrchestratorApi api;
    private final OrchestratorServer orchestrator;
    private final List<LocalEtcd.Member> members = new ArrayList<>();
    private final EtcdServers etcd;
    private final List<LabHost> hosts = new ArrayList<>();
    private Optional<Path> keptLogs = Optional.empty();

    private Lab(LabNetwork net, ClusterSettings settings, Namespaces namespaces, RealTime time) {
        this.net = net;
        this.settings = settings;
        this.time = time;
        this.namespaces = namespaces;
        workDirectory = WorkDirectory.create(NAME, account);
        children = new ChildProcesses(workDirectory);
        api = new OrchestratorApi(
                URI.create("http://%s:%d".formatted(net.addressOfOrchestrator(), LabFiles.HTTP)),
                LabFiles.CLUSTER,
                TOKEN);
        orchestrator = new OrchestratorServer(net.orchestrator(), children, workDirectory, api, time);
        IntStream.rangeClosed(1, ETCD_MEMBERS)
                .mapToObj(number -> new LocalEtcd.Member(
                        net.etcd(number),
                        net.addressOfEtcd(number),
                        ETCD_CLIENT,
                        ETCD_PEER,
                        Namespaces.inside(net.etcd(number))))
                .forEach(members::add);
        etcd = new EtcdServers(new LocalEtcd(children, programs, account, workDirectory, members, time), members);
    }

    /**
     * Builds the hosts and the cluster.
     *
     * @param told receives a message for each step
     * @throws InstallationFailure if that fails, with the reason
     */
    public static Lab build(LabNetwork net, ClusterSettings settings, int nodes, RealTime time, Consumer<String> told)
            throws InterruptedException {
        return build(OrchestratorProcess.ownJar(), net, settings, nodes, time, told);
    }

    /** The same with the orchestrator of {@code jar}. After a restart the orchestrator is of this build. */
    public static Lab build(
            Path jar, LabNetwork net, ClusterSettings settings, int nodes, RealTime time, Consumer<String> told)
            throws InterruptedException {
        return build(jar, "", net, settings, nodes, time, told);
    }

    /** The same with more lines for the orchestrator's configuration. */
    public static Lab build(
            Path jar,
            String configuration,
            LabNetwork net,
            ClusterSettings settings,
            int nodes,
            RealTime time,
            Consumer<String> told)
            throws InterruptedException {
        return build(
                jar,
                configuration,
                lab -> LabFiles.inventory(lab.hosts.stream().map(LabHost::host).toList(), settings),
                net,
                settings,
                nodes,
                time,
                told);
    }

    /** The same with an inventory of the caller's, which is asked for once the hosts are up. */
    public static Lab build(
            Path jar,
            String configuration,
            Function<Lab, String> inventory,
            LabNetwork net,
            ClusterSettings settings,
            int nodes,
            RealTime time,
            Consumer<String> told)
            throws InterruptedException {
        requirePrograms();
        var namespaces = Namespaces.claim(net);
        Lab lab;
        try {
            LoopDisk.removeOrphans("/tmp/" + NAME);
            lab = new Lab(net, settings, namespaces, time);
        } catch (RuntimeException e) {
            namespaces.close();
            throw e;
        }
        try {
            lab.build(jar, configuration, inventory, nodes, told);
            return lab;
        } catch (InterruptedException stopped) {
            lab.close();
            throw stopped;
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                told.accept("the logs are kept in " + lab.keepLogs());
            }
            lab.close();
            throw e;
        }
    }

    private static void requirePrograms() {
        var packages = new TreeMap<String, String>();
        packages.put("ip", "iproute2");
        packages.put("iptables", "iptables");
        packages.put("mkfs.ext4", "e2fsprogs");
        packages.put("etcdctl", "etcd-client");
        Programs.require(packages);
    }

    private void build(
            Path jar, String configuration, Function<Lab, String> declaration, int nodes, Consumer<String> told)
            throws InterruptedException {
        told.accept("etcd: %d members, on %s to %s"
                .formatted(ETCD_MEMBERS, net.addressOfEtcd(1), net.addressOfEtcd(ETCD_MEMBERS)));
        members.forEach(member -> namespaces.add(member.name(), member.address()));
        etcd.start();
        told.accept("hosts: %d with sshd and a disk each, on %s to %s"
                .formatted(nodes, net.addressOfNode(1), net.addressOfNode(nodes)));
        var all = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> new LocalHost(
                        LabFiles.CLUSTER.instance(number),
                        net.addressOfNode(number),
                        Namespaces.inside(net.node(number))))
                .toList();
        var sshd = new Sshd(children, programs, account, workDirectory, LabFiles.SSH, time);
        sshd.prepare(all);
        for (var host : all) {
            bootNew(host, sshd);
        }
        told.accept("the orchestrator, on " + net.addressOfOrchestrator());
        namespaces.add(net.orchestrator(), net.addressOfOrchestrator());
        workDirectory.write(
                workDirectory.configuration(),
                LabFiles.configuration(net, workDirectory, account.name(), members, "", TOKEN) + configuration);
        orchestrator.start(jar);
        told.accept("the cluster %s: pg_rto %s s, pg_rpo %,d bytes"
                .formatted(LabFiles.CLUSTER, settings.rto().toSeconds(), settings.rpoBytes()));
        var inventory = declaration.apply(this);
        workDirectory.write(workDirectory.inventory(), inventory);
        api.apply(workDirectory.inventory().toString(), inventory);
        if (!time.await(BUILD_LIMIT, this::isHealthy)) {
            throw new InstallationFailure("the cluster did not start within %d s".formatted(BUILD_LIMIT.toSeconds()));
        }
    }

    private void bootNew(LocalHost host, Sshd sshd) throws InterruptedException {
        namespaces.add(net.node(host.instance().seq()), host.address());
        var directory = workDirectory.node(host.instance());
        var disk = LoopDisk.create(workDirectory.root().resolve(host.instance() + ".disk"), directory);
        var labHost = new LabHost(
                host, net.node(host.instance().seq()), disk, workDirectory, account, psql(), sshd, namespaces);
        hosts.add(labHost);
        try {
            account.own(directory);
        } catch (IOException e) {
            throw new InstallationFailure("cannot change the owner of %s: %s".formatted(directory, e.getMessage()), e);
        }
        labHost.bootFirst();
    }

    /** The newest installed psql. */
    private static Path psql() {
        try (var versions = Files.list(POSTGRES)) {
            return versions.map(version -> version.resolve("bin/psql"))
                    .filter(Files::isExecutable)
                    .max(Comparator.comparing(Path::toString))
                    .orElse(Path.of("psql"));
        } catch (IOException elsewhere) {
            return Path.of("psql");
        }
    }

    /** Whether the orchestrator reports a primary, streaming standbys and no operation in progress. */
    public boolean isHealthy() {
        try {
            var cluster = api.cluster();
            return cluster.rows().size() == hosts.size()
                    && cluster.operations().isEmpty()
                    && cluster.suspectedSince().isEmpty()
                    && cluster.rows().stream().allMatch(row -> row.isHealthy());
        } catch (InstallationFailure noAnswer) {
            return false;
        }
    }

    public ClusterName cluster() {
        return LabFiles.CLUSTER;
    }

    public LabNetwork net() {
        return net;
    }

    public ClusterSettings settings() {
        return settings;
    }

    public RealTime time() {
        return time;
    }

    public List<LabHost> hosts() {
        return Collections.unmodifiableList(hosts);
    }

    public EtcdServers etcd() {
        return etcd;
    }

    public List<String> etcdUrls() {
        return members.stream().map(LocalEtcd.Member::url).toList();
    }

    /** The addresses of etcd's members, for partitions. */
    public List<String> etcdAddresses() {
        return members.stream().map(LocalEtcd.Member::address).toList();
    }

    public OrchestratorServer orchestrator() {
        return orchestrator;
    }

    public WorkDirectory files() {
        return workDirectory;
    }

    /** For the orchestrator's API. */
    public String token() {
        return TOKEN;
    }

    public OrchestratorApi api() {
        return api;
    }

    /** Starts the agent of a host as its systemd unit does at boot, with no orchestrator. */
    public void startAgent(LabHost host) {
        var service = workDirectory.node(host.instance()).resolve("agent/service.sh");
        var command = new ArrayList<>(Namespaces.inside(net.node(host.instance().seq())));
        command.addAll(account.running(List.of("sh", service.toString(), "run")));
        children.start("unit-" + host.instance(), workDirectory.root(), command);
    }

    /** The holder of the leader key; empty if it is free or etcd does not answer. */
    public String holder() {
        return etcd.holder("%s%s/leader".formatted(settings.namespace(), LabFiles.CLUSTER));
    }

    /** The JDBC URL of the database on a host. */
    public String url(LabHost host) {
        return "jdbc:postgresql://%s:%d/%s".formatted(host.address(), settings.port(), LabFiles.CLIENTS);
    }

    /** The Unix socket for a client on that host. */
    public Path socket(LabHost host) {
        return host.sockets().resolve(".s.PGSQL." + settings.port());
    }

    /** The clients' user and password. */
    public String login() {
        return LabFiles.CLIENTS;
    }

    /** From now on {@link #close} leaves the logs and the journal in the directory that this returns, which no later lab uses. */
    public Path keepLogs() {
        if (keptLogs.isEmpty()) {
            try {
                keptLogs = Optional.of(Files.createTempDirectory(Path.of("/tmp"), NAME + "-logs-"));
            } catch (IOException e) {
                throw new InstallationFailure("cannot create a directory for the logs: " + e.getMessage(), e);
            }
        }
        return keptLogs.get();
    }

    /** Also works on an interrupted thread, and keeps its interrupt flag. */
    @Override
    public void close() {
        var interrupted = Thread.interrupted();
        try {
            tearDown();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void tearDown() {
        children.stopStarting();
        api.close();
        hosts.forEach(LabHost::thawDisk);
        try {
            namespaces.close();
        } finally {
            removeFiles();
        }
    }

    private void removeFiles() {
        keptLogs.ifPresent(directory -> hosts.forEach(host -> host.saveLogs(directory)));
        hosts.forEach(LabHost::removeDisk);
        if (keptLogs.isEmpty() || moveRecords(keptLogs.get())) {
            workDirectory.delete();
        } else {
            workDirectory.deleteAllButRecords();
        }
    }

    /** Returns false if some files could not be moved. */
    private boolean moveRecords(Path directory) {
        try (var logs = Files.list(workDirectory.logs())) {
            for (var log : logs.toList()) {
                Files.move(log, directory.resolve(log.getFileName()));
            }
            // The orchestrator's copies of the agent's jar and runtime.
            new WorkDirectory(workDirectory.orchestrator().resolve("agent")).delete();
            Files.move(workDirectory.orchestrator(), directory.resolve("orchestrator"));
            return true;
        } catch (IOException stays) {
            return false;
        }
    }
}
