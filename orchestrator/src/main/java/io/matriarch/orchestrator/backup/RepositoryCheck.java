package io.matriarch.orchestrator.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.access.PublishedPasswords;
import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackrestVersion;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.TestedVersions;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.Destruction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which hosts of one cluster have to try its declared repositories, and what their replies mean.
 *
 * @param present the cluster as it is; empty for a new one
 * @param newSecrets the repositories whose secrets change
 */
public record RepositoryCheck(
        ClusterSpec declared,
        BackupSpec backups,
        BackupSecrets secrets,
        Optional<ClusterState> present,
        List<Integer> newSecrets) {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The status of {@code pgbackrest info} for a repository that it cannot read. */
    private static final int UNREADABLE = 99;

    /** Nothing is written there. */
    private static final String NO_REPOSITORY = "/tmp/matriarch-no-repository";

    private static final int LONGEST_REASON = 400;

    public record Probe(NodeProfile host, int repository, Secret configuration, ClusterName stanza) {

        /** A cloned cluster may use its source's repository, where not even a test file may be written. */
        public boolean mayWrite() {
            return host.settings().databaseSettings().origin().isEmpty();
        }
    }

    public record Result(Probe probe, RepositoryHosts.Reply reply) {}

    /**
     * What the replies mean.
     *
     * @param replacesArchiveCommand whether a server archives by a command that is not Matriarch's
     * @param destroys the backups that the declared retention deletes, unless the present one deletes the same
     * @param losing the repositories whose retention deletes, or may delete, backups that are kept now
     * @param outlastsNightly whether nightly full backups would shorten the time that a repository reaches back
     * @param mirrorNote the space that a new mirror takes
     */
    public record Verdict(
            List<InventoryError> errors,
            List<String> notices,
            boolean replacesArchiveCommand,
            List<Destruction> destroys,
            List<Integer> losing,
            boolean outlastsNightly,
            Optional<String> mirrorNote) {

        /** Only the findings about stored backups, without those of the test. */
        public Verdict ofListing() {
            return new Verdict(List.of(), List.of(), false, destroys, losing, outlastsNightly, mirrorNote);
        }
    }

    /**
     * Probes from all hosts if the repository changes, and otherwise only from new hosts, so that a store that is down
     * blocks no unrelated change.
     */
    public List<Probe> probes() {
        var probes = new ArrayList<Probe>();
        for (var instance : declared.instances()) {
            var isNew = present.flatMap(state -> state.instance(instance.id())).isEmpty();
            var host = new NodeProfile(
                    instance.id(),
                    instance.address(),
                    instance.settingsIn(declared.settings()),
                    List.of(),
                    Timings.of(declared.settings()).lease());
            for (var repository = 1; repository <= backups.repositories(); repository++) {
                if (isNew || changes(repository)) {
                    probes.add(new Probe(
                            host,
                            repository,
                            configuration(BackrestOptions.inFile(backups, secrets, repository)),
                            declared.name()));
                } else if (repository == 1
                        && !before().map(BackrestOptions::global)
                                .equals(Optional.of(BackrestOptions.global(backups)))) {
                    // Without the store: a larger queue may be the remedy for one that is down.
                    probes.add(new Probe(
                            host,
                            repository,
                            configuration(new TreeMap<>(Map.of("path", NO_REPOSITORY))),
                            declared.name()));
                }
            }
        }
        origin().filter(source -> !source.cluster().equals(declared.name()))
                .ifPresent(source -> probes.addAll(probes.stream()
                        .limit(backups.repositories())
                        .map(own -> new Probe(own.host(), own.repository(), own.configuration(), source.cluster()))
                        .toList()));
        return probes;
    }

    /** The source of a new cluster that is about to be restored. */
    private Optional<PitrSource> origin() {
        return declared.settings().databaseSettings().origin().filter(_ -> present.isEmpty());
    }

    Optional<BackupSpec> before() {
        return present.flatMap(state -> state.settings().sidecars().backups());
    }

    private boolean changes(int repository) {
        return newSecrets.contains(repository)
                || (BackrestOptions.expires(backups)
                        && !before().map(BackrestOptions::expires).orElse(true))
                || !before().map(old -> options(old, repository)).equals(Optional.of(options(backups, repository)));
    }

    private static List<Object> options(BackupSpec backups, int repository) {
        return List.of(
                BackrestOptions.repository(backups, repository),
                backups.options().secretRevisions().keySet().stream()
                        .filter(name -> name.startsWith(BackrestOptions.prefix(repository)))
                        .toList());
    }

    private Secret configuration(SortedMap<String, String> repository) {
        var lines = new ArrayList<>(List.of("[global]"));
        lines.addAll(BackrestOptions.lines("", BackrestOptions.global(backups)));
        lines.addAll(BackrestOptions.lines(BackrestOptions.prefix(1), repository));
        return new Secret(String.join("\n", lines) + "\n");
    }

    /** @param file the inventory's name, for the errors */
    public Verdict judge(String file, List<Result> all, Instant now) {
        var results = all.stream()
                .filter(result -> result.probe().stanza().equals(declared.name()))
                .toList();
        var stored = IntStream.rangeClosed(1, backups.repositories())
                .filter(this::changes)
                .mapToObj(number -> new StoredBackups(
                        this,
                        number,
                        results.stream()
                                .filter(result -> result.probe().repository() == number)
                                .map(Result::reply)
                                .toList()))
                .toList();
        var errors = new TreeMap<Integer, InventoryError>();
        var notices = new LinkedHashSet<String>();
        origin().map(source -> OriginForecast.of(source, all)).ifPresent(notices::add);
        var tried = results.stream()
                .filter(result -> result.reply() instanceof RepositoryHosts.Reply.Tried)
                .map(result -> result.probe().repository())
                .toList();
        var archives = false;
        for (var result : results) {
            var repository = result.probe().repository();
            var host = result.probe().host().address();
            var path = declared.name() + (repository == 1 ? ".pgbackrest_repo" : ".pgbackrest_second_method");
            Consumer<String> refuse =
                    rule -> errors.putIfAbsent(repository, new InventoryError(file, path, 0, "", rule));
            switch (result.reply()) {
                case RepositoryHosts.Reply.Tried reply -> {
                    archives |= reply.archives();
                    if (isUnlisted(reply)) {
                        notices.add(
                                "the catalog is too large to list here, so the plan does not name the backups that the retention deletes");
                    }
                    reply.version()
                            .flatMap(BackrestVersion::parse)
                            .flatMap(version -> version.limitation(backups).or(() -> TestedVersions.warningOf(version)))
                            .ifPresent(notices::add);
                    obstacle(result.probe(), reply)
                            .map(why ->
                                    "the repository cannot be used from %s: %s".formatted(host, shown(why, repository)))
                            .ifPresent(refuse);
                    if (getsPublishedPassphrase(result.probe(), results)) {
                        refuse.accept(
                                "cipher_pass is Pigsty's published default, so anybody with the repository's files can read them;"
                                        + " declare another before the first backup");
                    }
                }
                case RepositoryHosts.Reply.Unreachable(var why)
                when before().isPresent() && changes(repository) && !tried.contains(repository) ->
                    refuse.accept("no host could try the changed repository, so the present one stays; %s: %s"
                            .formatted(host, why));
                case RepositoryHosts.Reply.Unreachable(var why) ->
                    notices.add("the backup repository was not tried from %s: %s".formatted(host, why));
            }
        }
        return new Verdict(
                List.copyOf(errors.values()),
                List.copyOf(notices),
                archives && present.isPresent() && before().isEmpty(),
                stored.stream().flatMap(some -> some.expiring(now).stream()).toList(),
                stored.stream()
                        .filter(some -> some.areAtRisk(now))
                        .map(StoredBackups::repository)
                        .toList(),
                stored.stream().anyMatch(some -> some.outlastNightlyOnes(now)),
                stored.stream().flatMap(some -> some.mirrorNote().stream()).findFirst());
    }

    /** An existing repository cannot change its passphrase, and a cloned cluster may have to read its source's. */
    private boolean getsPublishedPassphrase(Probe probe, List<Result> results) {
        var line = BackrestOptions.prefix(1) + "cipher-pass=" + PublishedPasswords.PASSPHRASE;
        return probe.mayWrite()
                && changes(probe.repository())
                && probe.configuration().value().lines().anyMatch(line::equals)
                && results.stream()
                        .filter(result -> result.probe().repository() == probe.repository())
                        .allMatch(result -> result.reply() instanceof RepositoryHosts.Reply.Tried reply
                                && !isUnlisted(reply)
                                && reply.info()
                                        .filter(info -> info.contains("\"system-id\""))
                                        .isEmpty());
    }

    static boolean isUnlisted(RepositoryHosts.Reply.Tried reply) {
        return reply.info().filter(info -> info.contains("\"unlisted\"")).isPresent();
    }

    private Optional<String> obstacle(Probe probe, RepositoryHosts.Reply.Tried reply) {
        if (reply.version().isEmpty()) {
            return Optional.of("pgbackrest is not installed; run matriarch prepare");
        }
        return reply.version()
                .flatMap(BackrestVersion::parse)
                .flatMap(version -> version.obstacle(backups))
                .or(reply::error)
                .or(() -> reply.info()
                        .flatMap(info -> obstacleIn(
                                info,
                                !backups.isRemote(probe.repository())
                                        && present.filter(state -> state.isLedBy(
                                                        probe.host().instance()))
                                                .isEmpty())));
    }

    /** @param mayBeUnused a directory on a standby may date from before several major upgrades */
    private Optional<String> obstacleIn(String info, boolean mayBeUnused) {
        try {
            var stanza = JSON.readTree(info).path(0);
            var status = stanza.path("repo").path(0).path("status");
            if (status.path("code").asInt() == UNREADABLE) {
                var message = status.path("message").asText();
                return Optional.of(
                        isUndecipherable(message)
                                ? "its backup.info cannot be read; cipher_type and cipher_pass must be those that it was created with"
                                : message);
            }
            var owner = stanza.path("db")
                    .path(stanza.path("db").size() - 1)
                    .path("system-id")
                    .asText();
            return present.filter(state -> !owner.isEmpty() && state.system().isPresent() && !mayBeUnused)
                    .filter(state -> Stream.concat(state.system().stream(), state.former().stream())
                            .noneMatch(system -> system.toString().equals(owner)))
                    .map(state -> "it belongs to another cluster named %s (system identifier %s); choose another path"
                            .formatted(state.name(), owner));
        } catch (JsonProcessingException unreadable) {
            return Optional.of("pgbackrest info did not print JSON");
        }
    }

    /** A failure of TLS is a CryptoError as well. */
    private static boolean isUndecipherable(String message) {
        return message.contains("backup.info")
                && Stream.of("CryptoError", "FormatError").anyMatch(message::contains)
                && Stream.of("certificate", "TLS").noneMatch(message::contains);
    }

    /** One short line, without the dump of an HTTP exchange and without secrets. */
    private String shown(String message, int repository) {
        var text = message.replaceFirst("(?s):?\\s*\\*\\*\\* .*", "");
        for (var secret : BackrestOptions.secrets(secrets, repository).entrySet()) {
            // pgBackRest quotes a malformed key but never a passphrase, and Pigsty's is "pgBackRest".
            if (!secret.getKey().equals("cipher-pass")) {
                text = text.replace(secret.getValue().value(), "***");
            }
        }
        text = text.replaceAll("[\\s\\p{Cc}]+", " ")
                .replaceFirst("^(P00 )?ERROR: \\[\\d+]: ", "")
                .strip();
        return text.length() > LONGEST_REASON ? text.substring(0, LONGEST_REASON) + "..." : text;
    }
}
