package io.matriarch.orchestrator.backup;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** What the hosts have found in repository 1 or 2 of a {@link RepositoryCheck}, and what its new settings do to that. */
record StoredBackups(RepositoryCheck check, int repository, List<RepositoryHosts.Reply> replies) {

    private Stream<RepositoryHosts.Reply.Tried> tried() {
        return replies.stream()
                .flatMap(reply ->
                        reply instanceof RepositoryHosts.Reply.Tried tried ? Stream.of(tried) : Stream.empty());
    }

    private SortedMap<String, String> location() {
        return BackrestOptions.location(check.backups(), repository);
    }

    private Retention retention() {
        return Retention.of(BackrestOptions.repository(check.backups(), repository));
    }

    private Optional<Retention> present() {
        return check.before()
                .filter(BackrestOptions::expires)
                .flatMap(old -> BackrestOptions.retentionAt(old, location()));
    }

    /** A new clone of a cluster expires nothing before a takeover, which has a plan of its own. */
    private boolean expires() {
        return BackrestOptions.expires(check.backups()) && !isNewCopy();
    }

    private boolean isNewCopy() {
        var inside = check.declared().settings().databaseSettings();
        return (inside.origin().isPresent() || inside.upstream().isPresent())
                && check.present().isEmpty()
                && !location().isEmpty();
    }

    private boolean mayEverExpire() {
        return BackrestOptions.expires(check.backups())
                && check.declared()
                        .settings()
                        .databaseSettings()
                        .origin()
                        .map(PitrSource::archives)
                        .orElse(true);
    }

    private Stream<Retention.Stored> fullBackups() {
        return tried().flatMap(reply -> reply.backups().stream())
                .filter(one -> one.label().endsWith("F"))
                .distinct();
    }

    /** Each host may have a directory of its own. */
    private boolean areAllKnown() {
        var listed = tried().filter(reply -> reply.error().isEmpty() && !RepositoryCheck.isUnlisted(reply))
                .count();
        return check.backups().isRemote(repository) ? listed > 0 : listed == replies.size();
    }

    private boolean getsMirror() {
        return BackrestOptions.mirrored(check.backups()).equals(Optional.of(repository))
                && check.before().flatMap(BackrestOptions::mirrored).isEmpty();
    }

    /** A new mirror brings the backups of former primaries together, which nothing has expired so far. */
    private Optional<List<Retention.Stored>> joined() {
        var all = tried().flatMap(reply -> reply.backups().stream()).distinct().toList();
        return Optional.of(all)
                .filter(_ -> getsMirror()
                        && tried().noneMatch(reply -> reply.backups().size() == all.size()));
    }

    List<Destruction> expiring(Instant now) {
        var name = "repo" + repository;
        return expires()
                ? joined().map(all -> retention().destroys(name, all, Optional.empty(), now))
                        .orElseGet(() -> tried().flatMap(
                                        reply -> retention().destroys(name, reply.backups(), present(), now).stream())
                                .distinct()
                                .toList())
                : List.of();
    }

    /** Whether the retention deletes a backup that is kept now, or may delete one that could not be listed. */
    boolean areAtRisk(Instant now) {
        if (!mayEverExpire()) {
            return false;
        }
        var mayDiffer = present()
                .map(old -> old.byDays() || old.full() > retention().full() || getsMirror())
                .orElseGet(() -> !location().isEmpty() || tried().anyMatch(RepositoryCheck::isUnlisted));
        if (mayDiffer && !areAllKnown()) {
            return true;
        }
        if (isNewCopy() || (present().isEmpty() && location().isEmpty())) {
            // The journal does not know their retention. With no more backups than the default keeps, it may have been
            // that.
            return fullBackups().count() > retention().full();
        }
        return expiring(now).stream().anyMatch(destroyed -> destroyed.kind() == Destruction.Kind.BACKUP);
    }

    /** Whether a declared repository that the journal does not know reaches back further than its retention would with nightly backups. */
    boolean outlastNightlyOnes(Instant now) {
        var nights = retention().full() + 1L;
        return mayEverExpire()
                && present().isEmpty()
                && !location().isEmpty()
                && !retention().byDays()
                && (tried().anyMatch(RepositoryCheck::isUnlisted)
                        || (check.present().isPresent() && !areAllKnown())
                        || fullBackups()
                                .anyMatch(backup ->
                                        Duration.between(backup.endedAt(), now).toDays() >= nights));
    }

    Optional<String> mirrorNote() {
        var bytes = tried().flatMap(reply -> reply.bytes().stream()).max(Comparator.naturalOrder());
        var members = check.declared().instances().stream()
                .filter(member -> member.role().mayBePromoted())
                .count();
        return bytes.filter(_ -> getsMirror() && check.before().isPresent() && members > 1)
                .map(size ->
                        "the mirror needs %s on each promotable standby that does not share the directory, and more while a full backup is copied; it stops before a disk runs low"
                                .formatted(Amounts.bytes(size)));
    }
}
