package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.etcdadmin.EtcdPlanner;
import io.matriarch.orchestrator.survey.Distribution;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFacts;
import io.matriarch.orchestrator.survey.HostFacts.Listener;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.ProgramVersions;
import io.matriarch.orchestrator.survey.Sidecar;
import io.matriarch.orchestrator.survey.SurveyedHost;
import io.matriarch.protocol.backup.BackrestVersion;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.TestedVersions;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the properties of a host that {@code prepare} cannot change: ports, disks, clock, architecture. */
record HostChecks(NodeLayout layout, SurveyedHost host) {

    static final String APT_UPDATE = "apt-get update";

    private static final long LEAST_FREE_BYTES = 512L << 20;
    private static final Duration LARGEST_CLOCK_OFFSET = Duration.ofSeconds(1);

    List<Finding> all() {
        var findings = new ArrayList<Finding>();
        if (host.spec().runsPostgres()) {
            findings.add(architecture());
            findings.addAll(loginShell());
            findings.addAll(failedUnits());
            findings.addAll(backrest());
            findings.addAll(versions());
            findings.addAll(untestedPostgres());
            findings.addAll(selinux());
        }
        findings.addAll(ports());
        findings.addAll(disks());
        findings.add(clock());
        return findings;
    }

    private HostFacts facts() {
        return host.facts();
    }

    private Finding architecture() {
        var own = facts().answer("host", "architecture").orElse("unknown");
        var java = facts().answer("host", "java");
        var installJava = "install Java 25 on the host, in /usr/lib/jvm or in matriarch.node.java-home";
        if (layout.javaHome().isPresent()) {
            return java.isPresent()
                    ? ok("architecture", "%s, with the Java in %s".formatted(own, java.get()))
                    : error(
                            "architecture",
                            "there is no Java 25 in " + layout.javaHome().get(),
                            "install it there, or remove matriarch.node.java-home");
        }
        if (!own.equals(layout.architecture())) {
            return java.isPresent()
                    ? ok("architecture", "%s, with the Java in %s".formatted(own, java.get()))
                    : error(
                            "architecture",
                            "the host is %s and has no Java 25; the orchestrator ships a runtime for %s only"
                                    .formatted(own, layout.architecture()),
                            installJava);
        }
        return host.spec().instances().stream()
                .map(layout::home)
                .filter(home -> facts().has("noexec", home))
                .findFirst()
                .map(home -> error(
                        "architecture",
                        home + " is mounted noexec, so the Java runtime that is shipped there cannot run",
                        "remount it without noexec, or install Java 25 and set matriarch.node.java-home"))
                .orElse(ok("architecture", own));
    }

    private List<Finding> loginShell() {
        return facts()
                .answer("account", "shell")
                .filter(shell -> shell.endsWith("/nologin") || shell.endsWith("/false"))
                .map(shell -> error(
                        "account",
                        "the login shell of %s is %s".formatted(layout.user(), shell),
                        "as root: usermod --shell /bin/sh " + layout.user()))
                .stream()
                .toList();
    }

    private List<Finding> failedUnits() {
        return host.spec().instances().stream()
                .map(instance -> layout.unit(instance).name())
                .filter(unit -> facts().isInState(unit, "failed"))
                .map(unit -> warning("unit", unit + " has failed", "on the host: journalctl -u " + unit))
                .toList();
    }

    /** Of the sidecars only those in use count. What pgBackRest needs depends on its options, so it has a check of its own. */
    private List<Finding> versions() {
        var sidecars = Stream.of(Sidecar.HAPROXY, Sidecar.PGBOUNCER, Sidecar.EXPORTER)
                .filter(sidecar -> host.spec().instances().stream()
                        .anyMatch(
                                instance -> sidecar.isUsedBy(instance.settings().sidecars())))
                .map(sidecar -> ProgramVersions.valueOf(sidecar.name()));
        var remedy = "install a later one; %s has PgBouncer and Patroni"
                .formatted(Distribution.of(facts()).postgresRepository());
        return Stream.concat(sidecars, Stream.of(ProgramVersions.OPENSSH, ProgramVersions.PATRONI))
                .flatMap(program ->
                        program
                                .printedOn(facts())
                                .flatMap(printed -> program.check(host.name(), printed, remedy))
                                .stream())
                .toList();
    }

    private List<Finding> untestedPostgres() {
        return host.spec().instances().stream()
                .flatMap(instance -> instance
                        .settings()
                        .majorVersion()
                        .or(() -> facts().answer("data-version", layout.home(instance))
                                .filter(text -> text.matches("\\d{2}"))
                                .map(Integer::valueOf))
                        .stream())
                .distinct()
                .flatMap(major -> TestedVersions.warningOfPostgres(major).stream())
                .map(what -> warning("postgresql", what, "declare a tested version as pg_version"))
                .toList();
    }

    private List<Finding> selinux() {
        if (!facts().has("host", "selinux")) {
            return List.of();
        }
        return List.of(warning(
                "selinux",
                "SELinux is enforcing, which Matriarch is not tested with",
                "as root: restorecon -R ~%s/.ssh, so that sshd may read the key; setsebool -P haproxy_connect_any 1."
                                .formatted(layout.user())
                        + " If ausearch -m avc -ts recent shows denials below %s: semanage permissive -a DOMAIN, such as haproxy_t"
                                .formatted(layout.baseDirectory())));
    }

    private List<Finding> backrest() {
        return facts().answer("version", "pgbackrest").flatMap(BackrestVersion::parse).stream()
                .flatMap(version -> host.spec().instances().stream()
                        .flatMap(instance -> instance.settings().sidecars().backups().stream())
                        .map(backups -> backrest(version, backups)))
                .distinct()
                .toList();
    }

    private Finding backrest(BackrestVersion version, BackupSpec backups) {
        var remedy = "install a later pgBackRest on every host, for instance from "
                + Distribution.of(facts()).postgresRepository();
        return version.obstacle(backups)
                .map(why -> error("pgbackrest", why, remedy))
                .or(() -> version.limitation(backups).map(what -> warning("pgbackrest", what, remedy)))
                .or(() -> TestedVersions.warningOf(version)
                        .map(what -> warning("pgbackrest", what, "prove it with matriarch drill")))
                .orElse(ok("pgbackrest", "version " + version));
    }

    private List<Finding> ports() {
        var findings = new ArrayList<Finding>();
        for (var instance : host.spec().instances()) {
            if (new PatroniHost(layout, facts()).runs(instance)) {
                findings.add(warning(
                        "ports",
                        "Patroni runs on the ports of " + instance.id(),
                        "take its cluster over with matriarch adopt; a new cluster needs other ports"));
                continue;
            }
            instance.ports()
                    .forEach((port, key) -> port(port, key, ownUid(instance)).ifPresent(findings::add));
        }
        host.spec()
                .etcd()
                .filter(_ -> !EtcdPlanner.hasAnyEtcd(facts()))
                .ifPresent(
                        etcd -> Stream.of(port(etcd.client(), "etcd_port", ""), port(etcd.peer(), "etcd_peer_port", ""))
                                .flatMap(Optional::stream)
                                .forEach(findings::add));
        return findings.isEmpty() ? List.of(ok("ports", "no conflicts")) : findings;
    }

    /** Those of {@link #all} that only say that a server runs on an instance's port. */
    List<Finding> runningServers() {
        return host.spec().instances().stream()
                .flatMap(instance -> port(instance.settings().port(), "pg_port", ownUid(instance)).stream())
                .toList();
    }

    /** Once an instance is deployed, its user's listeners are taken to be its own. */
    private String ownUid(Instance instance) {
        return facts().answer("account", "uid")
                .filter(_ -> facts().has("deployed", layout.home(instance)))
                .orElse("");
    }

    private Optional<Finding> port(int port, String key, String ownUid) {
        var debianCluster = facts().answer("debian-cluster", String.valueOf(port));
        var otherPort = "set another " + key;
        var clusterRemedy = "%s, or stop that cluster (pg_ctlcluster %s stop) and set its start.conf to manual"
                .formatted(otherPort, debianCluster.orElse(""));
        var inUse = facts().listeners().stream()
                .anyMatch(listener -> listener.port() == port && !listener.uid().equals(ownUid) && overlaps(listener));
        if (inUse) {
            var owner = debianCluster
                    .map(cluster -> "Debian's PostgreSQL cluster " + cluster)
                    .or(() -> facts().answer("process", String.valueOf(port)))
                    .orElse("another process");
            return Optional.of(error(
                    "ports",
                    "port %d (%s) is in use by %s".formatted(port, key, owner),
                    debianCluster.isPresent() ? clusterRemedy : otherPort + ", or stop and disable that service"));
        }
        return debianCluster.map(cluster -> warning(
                "ports",
                "Debian's PostgreSQL cluster %s starts at boot on port %d (%s)".formatted(cluster, port, key),
                clusterRemedy));
    }

    private boolean overlaps(Listener listener) {
        var address = listener.address();
        return address.isAnyLocalAddress()
                || address.equals(InetAddress.ofLiteral(host.spec().address().value()))
                || address.equals(InetAddress.ofLiteral("127.0.0.1"))
                || address.equals(InetAddress.ofLiteral("::1"));
    }

    private List<Finding> disks() {
        var directories = Stream.concat(
                host.spec().instances().stream().flatMap(instance -> layout.directories(instance).stream()),
                host.spec().etcd().stream().map(_ -> EtcdPlanner.DATA_DIRECTORY));
        return directories
                .distinct()
                .flatMap(directory -> facts().disk(directory).map(disk -> disk(host.name(), directory, disk)).stream())
                .toList();
    }

    static Finding disk(String subject, String directory, HostFacts.Disk disk) {
        var message = "%s of %s free for %s"
                .formatted(HostFindings.size(disk.freeBytes()), HostFindings.size(disk.totalBytes()), directory);
        if (disk.freeBytes() < LEAST_FREE_BYTES) {
            return HostFindings.error(
                    subject, "disk", message, "free space or enlarge the volume; at least 512 MiB are needed");
        }
        return disk.freeBytes() < disk.totalBytes() / 10
                ? HostFindings.warning(
                        subject, "disk", message, "free space or enlarge the volume; it is over 90 % full")
                : HostFindings.ok(subject, "disk", message);
    }

    private Finding clock() {
        var offset = facts().clockOffset();
        if (offset.abs().compareTo(LARGEST_CLOCK_OFFSET) <= 0) {
            return ok("clock", "within 1 s of this machine's");
        }
        return warning(
                "clock",
                String.format(
                        Locale.ROOT,
                        "the clock is %.1f s %s this machine's; event times and recovery targets will disagree",
                        offset.abs().toMillis() / 1000.0,
                        offset.isNegative() ? "behind" : "ahead of"),
                "run NTP on both machines, such as chrony or systemd-timesyncd");
    }

    /** The agent installs an extension's package itself if it may run apt-get. */
    List<Finding> extensions(Instance instance, int version) {
        var missing = instance.settings().extensions().stream()
                .filter(name -> !facts().has("extension", name + " " + version))
                .toList();
        if (!missing.isEmpty()
                && facts().answer("postgresql", String.valueOf(version))
                        .filter(directory -> directory.startsWith("/usr/pgsql-"))
                        .isPresent()) {
            return List.of(warning(
                    "extensions",
                    "not in /usr/pgsql-%d: %s".formatted(version, String.join(", ", missing)),
                    "install their packages: postgresql%1$d-contrib, or see dnf list '*_%1$d'".formatted(version)));
        }
        var isDebianBuild = facts().answer("postgresql", String.valueOf(version))
                .filter(directory -> directory.startsWith("/usr/lib/postgresql/"))
                .isPresent();
        if (missing.isEmpty() || !isDebianBuild || facts().has("sudo", APT_UPDATE)) {
            return List.of();
        }
        return List.of(warning(
                "extensions",
                "not installed for PostgreSQL %d: %s".formatted(version, String.join(", ", missing)),
                "install their packages (apt-cache search postgresql-%d-), or let %s run apt-get with sudo"
                        .formatted(version, layout.user())));
    }

    private Finding ok(String check, String message) {
        return HostFindings.ok(host.name(), check, message);
    }

    private Finding warning(String check, String message, String remedy) {
        return HostFindings.warning(host.name(), check, message, remedy);
    }

    private Finding error(String check, String message, String remedy) {
        return HostFindings.error(host.name(), check, message, remedy);
    }
}
