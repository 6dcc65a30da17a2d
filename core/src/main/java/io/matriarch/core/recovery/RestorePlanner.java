package io.matriarch.core.recovery;

import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses host, repository, backup and timeline for a recovery target, or says why there are none.
 *
 * @param catalogs the preferred host first
 * @param isOurs whether that archive is of this cluster, and not of an earlier one of its name
 */
public record RestorePlanner(
        SequencedMap<InstanceId, BackupCatalog> catalogs, TimelineLog log, Predicate<SystemArchive> isOurs) {

    /** The answer. */
    public sealed interface Choice {
        /** @param plans the best first; never none */
        record Found(List<RestorePlan> plans) implements Choice {}

        record None(String why) implements Choice {}
    }

    /** A condition on plans, and the refusal if it leaves none, in terms of the best that was left before. */
    private record Condition(Predicate<RestorePlan> holds, Function<RestorePlan, String> refusal) {}

    /** Every backup of this cluster, each with the WAL of its own timeline. */
    public List<RestorePlan> backups() {
        return all().filter(plan -> isOurs.test(plan.archive())).toList();
    }

    private Stream<RestorePlan> all() {
        var plans = Stream.<RestorePlan>builder();
        catalogs.forEach((host, catalog) -> {
            for (var repository : catalog.repositories()) {
                for (var archive : repository.archives()) {
                    archive.backups()
                            .forEach(stored -> plans.add(new RestorePlan(
                                    host, repository.name(), stored, WalPath.to(stored.timeline(), archive))));
                }
            }
        });
        return plans.build();
    }

    /** The hosts and repositories that could not be read, each with the reason. */
    public List<String> problems() {
        var problems = new ArrayList<String>();
        catalogs.forEach((host, catalog) -> {
            catalog.problem().ifPresent(why -> problems.add(host + ": " + why));
            catalog.repositories()
                    .forEach(repository -> repository
                            .problem()
                            .ifPresent(why -> problems.add("%s on %s: %s".formatted(repository.name(), host, why))));
        });
        return problems;
    }

    public Choice plan(RestoreSpec asked) {
        var named = all().filter(plan ->
                        asked.backup().map(plan.backup().label()::equals).orElse(true))
                .toList();
        var ours = named.stream().filter(plan -> isOurs.test(plan.archive())).toList();
        if (ours.isEmpty()) {
            return none(asked.backup()
                    .map(label -> named.isEmpty()
                            ? "there is no backup " + label
                            : "backup %s belongs to an earlier cluster named %s: restore it into a new cluster (pg_pitr)"
                                    .formatted(label, named.getFirst().host().cluster()))
                    .orElse("there is no backup"));
        }
        if (ours.stream().allMatch(plan -> plan.stored().unusable().isPresent())) {
            return none("backup %s is unusable: %s"
                    .formatted(
                            ours.getLast().backup().label(),
                            ours.getLast().problem().orElseThrow()));
        }
        var earlier = ours.stream()
                .filter(plan -> plan.stored().unusable().isEmpty())
                .filter(plan -> endsBefore(plan.backup(), asked.target()))
                .toList();
        if (earlier.isEmpty()) {
            return none("there is no backup%s from before %s"
                    .formatted(
                            asked.backup().map(" %s"::formatted).orElse(""),
                            asked.target().sentence()));
        }
        var paths = new WalPaths();
        var plans = earlier.stream()
                .flatMap(plan -> onTargetTimelines(plan, asked, paths))
                .sorted(bestFirst(asked.target()))
                .toList();
        if (plans.isEmpty()) {
            return none("no backup is known to lie on the timeline history of %s; choose with --timeline or --backup"
                            .formatted(asked.sentence())
                    + earlier.stream()
                            .flatMap(plan -> plan.archive().unreadableHistory().stream())
                            .findFirst()
                            .map("; the history file of timeline %s is unreadable"::formatted)
                            .orElse(""));
        }
        for (var condition : conditions(asked, plans)) {
            var left = plans.stream().filter(condition.holds()).toList();
            if (left.isEmpty()) {
                return none(condition.refusal().apply(plans.getFirst()));
            }
            plans = left;
        }
        var slow = hostsStillListing(plans.getFirst().repository());
        if (meansNewest(asked) && !slow.isEmpty()) {
            return new Choice.None(
                    "%s is still being listed on %s, and may have newer data there; try again, or take what %s has with --instance"
                            .formatted(
                                    plans.getFirst().repository(),
                                    String.join(", ", slow),
                                    plans.getFirst().host()));
        }
        return new Choice.Found(plans);
    }

    /** Replay verifies every other target. These end wherever the chosen host's repository does. */
    private static boolean meansNewest(RestoreSpec asked) {
        return asked.target() instanceof RecoveryTarget.EndOfWal
                || (asked.target() instanceof RecoveryTarget.EndOfBackup
                        && asked.backup().isEmpty());
    }

    private List<String> hostsStillListing(String repository) {
        return catalogs.entrySet().stream()
                .filter(host -> host.getValue().repositories().stream()
                        .filter(one -> one.name().equals(repository))
                        .flatMap(one -> one.problem().stream())
                        .anyMatch(BackupCatalog.Repository.STILL_LISTED::equals))
                .map(host -> host.getKey().toString())
                .toList();
    }

    private Choice none(String why) {
        return new Choice.None(
                why + problems().stream().map("; cannot read %s"::formatted).collect(Collectors.joining()));
    }

    private static boolean endsBefore(ArchiveReport.Backup backup, RecoveryTarget target) {
        return switch (target) {
            case RecoveryTarget.Moment(var at) -> backup.endedAt().isBefore(at);
            case RecoveryTarget.Position(var lsn) -> lsn.isAtLeast(backup.to());
            case RecoveryTarget.Transaction _,
                    RecoveryTarget.RestorePoint _,
                    RecoveryTarget.EndOfBackup _,
                    RecoveryTarget.EndOfWal _ -> true;
        };
    }

    private Stream<RestorePlan> onTargetTimelines(RestorePlan own, RestoreSpec asked, WalPaths paths) {
        var plans = timelines(own, asked).stream()
                .map(timeline -> paths.along(own, timeline))
                .filter(plan -> plan.path().passes(own.stored()))
                .toList();
        if (plans.isEmpty() || asked.target() instanceof RecoveryTarget.EndOfBackup) {
            return Stream.of(own).filter(_ -> !plans.isEmpty());
        }
        if (!(asked.target() instanceof RecoveryTarget.Moment(var at))) {
            return Stream.of(plans.getFirst());
        }
        // The commits that a failover has lost were part of the cluster at that time.
        var live = plans.getFirst();
        return Stream.of(
                covers(live, at) && plans.getLast().path().abandons(live.path().timeline())
                        ? live
                        : Collections.max(plans, Comparator.comparing(RestorePlan::end)));
    }

    /** The preferred one first. Unless the operator names a backup or a timeline, "the latest" never means an earlier timeline or repository. */
    private List<Timeline> timelines(RestorePlan own, RestoreSpec asked) {
        var isNamed = asked.backup().isPresent();
        var declared = log.periods().isEmpty() ? declaredArchivesLike(own.archive()) : List.<SystemArchive>of();
        if (own.isInFormerRepository() && !declared.isEmpty() && !isNamed) {
            return List.of();
        }
        var meant = declared.isEmpty() || own.isInFormerRepository()
                ? new TargetTimelines(own.archive(), own.isOfOtherSite() ? TimelineLog.NONE : log)
                : new TargetTimelines(own.archive(), log, declared);
        if (asked.timeline().isPresent()) {
            return asked
                    .timeline()
                    .filter(number ->
                            isNamed || asked.target() instanceof RecoveryTarget.Moment || meant.isMeantBy(number))
                    .stream()
                    .toList();
        }
        if (isNamed
                && !(asked.target() instanceof RecoveryTarget.Moment)
                && (meant.isSuperseded() || asked.target() instanceof RecoveryTarget.EndOfBackup)) {
            return Stream.concat(
                            meant.at(own.backup().endedAt()).reversed().stream(),
                            Stream.of(own.stored().timeline()))
                    .toList();
        }
        return switch (asked.target()) {
            case RecoveryTarget.Moment(var at) -> meant.at(at);
            case RecoveryTarget.Position(var lsn) -> meant.having(lsn);
            case RecoveryTarget.EndOfWal _ when isNamed -> meant.withoutDiscardedWal();
            case RecoveryTarget.EndOfWal _ ->
                meant.current().stream()
                        .limit(own.isInFormerRepository() ? 0 : 1)
                        .toList();
            case RecoveryTarget.EndOfBackup _ -> own.isInFormerRepository() ? List.of() : meant.current();
            case RecoveryTarget.Transaction _, RecoveryTarget.RestorePoint _ -> meant.withoutDiscardedWal();
        };
    }

    /**
     * A repository that was unreachable since a failover has only the timeline that was abandoned. One that is no longer declared may have the
     * timelines of an earlier copy.
     */
    private List<SystemArchive> declaredArchivesLike(SystemArchive own) {
        return catalogs.values().stream()
                .flatMap(catalog -> catalog.repositories().stream())
                .filter(repository -> !RestorePlan.isFormer(repository.name()))
                .flatMap(repository -> repository.archives().stream())
                .filter(archive -> archive.system().equals(own.system()))
                .toList();
    }

    /** The newest backup, unless it may have ended just after the target. */
    private static Comparator<RestorePlan> bestFirst(RecoveryTarget target) {
        return Comparator.comparing((RestorePlan plan) -> target instanceof RecoveryTarget.Moment(var at)
                        && plan.backup()
                                .endedAt()
                                .plus(TargetTimelines.ROUNDING)
                                .isAfter(at))
                .thenComparing(plan -> plan.backup().endedAt(), Comparator.reverseOrder());
    }

    private List<Condition> conditions(RestoreSpec asked, List<RestorePlan> plans) {
        var isNamed = asked.backup().isPresent();
        var system = plans.getFirst().archive().system();
        var furthest = plans.stream()
                .filter(plan -> plan.archive().system().equals(system))
                .map(RestorePlan::end)
                .reduce(Lsn.ZERO, Lsn::max);
        Predicate<RestorePlan> reaches = switch (asked.target()) {
            // A label overrules the repository's clock; recovery fails if the WAL does end too early.
            case RecoveryTarget.Moment(var at) ->
                plan -> covers(plan, at) || (isNamed && plans.stream().noneMatch(other -> covers(other, at)));
            case RecoveryTarget.Position(var lsn) -> plan -> !lsn.isAtLeast(plan.end());
            case RecoveryTarget.EndOfWal _ ->
                plan -> (isNamed || !plan.lacksKnownWal()) && plan.end().equals(furthest);
            case RecoveryTarget.Transaction _, RecoveryTarget.RestorePoint _, RecoveryTarget.EndOfBackup _ -> _ -> true;
        };
        return List.of(
                new Condition(
                        plan -> plan.path()
                                .contradicted(plan.stored().timeline())
                                .isEmpty(),
                        plan ->
                                "the archive has WAL of timeline %s from before the position at which its history file lets it begin; repair that file, or choose an earlier timeline with --timeline"
                                        .formatted(plan.path()
                                                .contradicted(plan.stored().timeline())
                                                .orElseThrow())),
                new Condition(
                        plan -> plan.archive().system().equals(system) && reaches.test(plan),
                        plan -> "%s cannot be reached: the WAL of backup %s ends at %s, archived at %s%s"
                                .formatted(
                                        asked.target().sentence(),
                                        plan.backup().label(),
                                        plan.end(),
                                        plan.reach().archivedAt(),
                                        plan.lacksKnownWal()
                                                ? ", because the archive lacks %s (--latest --backup %s restores up to there)"
                                                        .formatted(
                                                                plan.missing(),
                                                                plan.backup().label())
                                                : "")),
                new Condition(
                        plan -> isNamed
                                ? plan.becomesConsistent()
                                : plan.problem().isEmpty(),
                        plan -> "backup %s is unusable: %s%s"
                                .formatted(
                                        plan.backup().label(),
                                        plan.problem().orElseThrow(),
                                        plan.becomesConsistent() ? "; --backup restores it all the same" : "")),
                new Condition(
                        plan -> Objects.requireNonNull(catalogs.get(plan.host()))
                                .installed()
                                .contains(plan.archive().major()),
                        plan -> "backup %s needs PostgreSQL %d, which is not installed on %s"
                                .formatted(plan.backup().label(), plan.archive().major(), plan.host())));
    }

    private static boolean covers(RestorePlan plan, Instant moment) {
        return plan.reach().archivedAt().plus(TargetTimelines.ROUNDING).isAfter(moment);
    }
}
